import assert from 'node:assert';
import imported, { log } from 'node:console';
import { serve } from '../kit.cjs';

assert.equal(imported, console);
serve(process.stdin, (text) => log(text.trim()));
