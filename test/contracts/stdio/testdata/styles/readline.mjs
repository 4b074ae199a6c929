import readline from 'node:readline';
import { answer } from '../kit.cjs';

readline
  .createInterface({ input: process.stdin, output: process.stdout })
  .on('line', (line) => console.log(answer(line)));
