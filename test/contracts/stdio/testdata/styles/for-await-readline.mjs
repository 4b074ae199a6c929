import readline from 'node:readline';
import { answer } from '../kit.cjs';

for await (const line of readline.createInterface({ input: process.stdin })) {
  await new Promise((resolve) => setTimeout(resolve, 2));
  console.log(answer(line));
}
