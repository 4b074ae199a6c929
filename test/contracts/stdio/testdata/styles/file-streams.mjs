import fs from 'node:fs';
import { answerChunks } from '../kit.cjs';

const out = fs.createWriteStream('', { fd: 1 });
fs.createReadStream('', { fd: 0 }).on(
  'data',
  answerChunks((text) => out.write(text)),
);
