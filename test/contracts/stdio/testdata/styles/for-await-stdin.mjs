import { answerChunks } from '../kit.cjs';

const onData = answerChunks((text) => process.stdout.write(text));
for await (const chunk of process.stdin) onData(chunk);
