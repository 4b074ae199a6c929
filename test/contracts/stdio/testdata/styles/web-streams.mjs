import { Readable } from 'node:stream';
import { answerChunks } from '../kit.cjs';

const onData = answerChunks((text) => process.stdout.write(text));
for await (const text of Readable.toWeb(process.stdin).pipeThrough(new TextDecoderStream())) onData(text);
