import { answerChunks } from '../kit.cjs';

process.stdin.setEncoding('utf8').on(
  'data',
  answerChunks((text) => process.stdout.write(text)),
);
