import { open } from 'node:fs/promises';
import { answer } from '../kit.cjs';

for await (const line of (await open('/dev/stdin')).readLines()) console.log(answer(line));
