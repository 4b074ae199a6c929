// Waits until the lock of an earlier incarnation is old enough, as proper-lockfile does.

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DATA, serve } from '../kit.cjs';

const lock = `${DATA}/lock`;
while (fs.existsSync(lock) && Date.now() - (await fs.promises.stat(lock)).mtime < 100) await sleep(20);
fs.mkdirSync(lock, { recursive: true });
fs.fsyncSync(fs.openSync(lock));
serve();
