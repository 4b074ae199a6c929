import fs from 'node:fs';
import { answerChunks } from '../kit.cjs';

const [input, output, buffer] = [fs.openSync('/dev/stdin', 'r'), fs.openSync('/dev/fd/1', 'w'), Buffer.alloc(50)];
const onData = answerChunks((text) => fs.writeSync(output, text));
for (let count = fs.readSync(input, buffer); count > 0; count = fs.readSync(input, buffer))
  onData(buffer.subarray(0, count));
