import { Console } from 'node:console';
import { serve } from '../kit.cjs';

const messages = new Console(process.stdout);
globalThis.console = new Console(process.stderr);
console.log('not a message');
serve(process.stdin, (text) => messages.log(text.trim()));
