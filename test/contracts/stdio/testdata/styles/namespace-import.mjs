import * as current from 'node:process';
import { createInterface } from 'node:readline/promises';
import { answer } from '../kit.cjs';

for await (const line of createInterface({ input: current.stdin })) current.stdout.write(`${answer(line)}\n`);
