import fs from 'node:fs';
import { answerChunks } from '../kit.cjs';

const [input, output, buffer] = [0, 1, Buffer.alloc(50)];
const onData = answerChunks((text) => fs.writeSync(output, text));
for (let count = fs.readSync(input, buffer); count > 0; count = fs.readSync(input, buffer))
  onData(buffer.subarray(0, count));
