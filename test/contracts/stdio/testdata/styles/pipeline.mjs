import readline from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { answer } from '../kit.cjs';

async function* replies(lines) {
  for await (const line of lines) yield `${answer(line)}\n`;
}
await pipeline(readline.createInterface({ input: process.stdin }), replies, process.stdout);
