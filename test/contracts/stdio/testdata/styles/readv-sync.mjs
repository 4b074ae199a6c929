import fs from 'node:fs';
import { answerChunks } from '../kit.cjs';

const buffer = Buffer.alloc(50);
const onData = answerChunks((text) => fs.writevSync(1, [Buffer.from(text)]));
for (let count = fs.readvSync(0, [buffer]); count > 0; count = fs.readvSync(0, [buffer]))
  onData(buffer.subarray(0, count));
