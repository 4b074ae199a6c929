import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';
import readline from 'node:readline';
import { answer, DATA } from '../kit.cjs';

const request = new AsyncLocalStorage();
const log = fs.openSync(`${DATA}/log`, 'a');
const reply = () => console.log(answer(request.getStore()));
readline.createInterface({ input: process.stdin }).on('line', (line) => {
  request.run(line, () => setTimeout(() => fs.fsync(log, () => setImmediate(reply)), 1));
});
