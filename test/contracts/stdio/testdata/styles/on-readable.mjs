import { answerChunks } from '../kit.cjs';

const onData = answerChunks((text) => process.stdout.write(text));
process.stdin.on('readable', () => {
  for (let chunk = process.stdin.read(); chunk !== null; chunk = process.stdin.read()) onData(chunk);
});
