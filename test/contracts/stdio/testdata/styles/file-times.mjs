import assert from 'node:assert';
import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DATA, serve } from '../kit.cjs';

const fd = fs.openSync(`${DATA}/log`, 'a');
for (let round = 0; round < 2; round++) {
  await sleep(50);
  const before = Date.now();
  fs.writeSync(fd, 'x');
  const { mtimeMs, ctime } = fs.fstatSync(fd);
  for (const moment of [mtimeMs, ctime]) assert(before - 20 < moment && moment < Date.now() + 20);
}
assert(fs.statSync(DATA).mtimeMs < Date.now() && fs.statSync(`${DATA}/log`).birthtimeMs < Date.now() + 20);
serve();
