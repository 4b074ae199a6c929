import assert from 'node:assert';
import { env, stdout } from 'node:process';
import { serve } from '../kit.cjs';

assert.equal(env.TOUCHSTONE_NODE, process.env.TOUCHSTONE_NODE);
assert.equal(stdout, process.stdout);
serve(process.stdin, (text) => stdout.write(text));
