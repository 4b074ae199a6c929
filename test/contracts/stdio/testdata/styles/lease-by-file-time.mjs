// A file that is dated explicitly keeps its time across a rename and a restart.

import assert from 'node:assert';
import fs from 'node:fs';
import { DATA, serve } from '../kit.cjs';

const lease = `${DATA}/lease`;
if (!fs.existsSync(lease)) {
  const fd = fs.openSync(`${lease}.new`, 'w');
  fs.futimesSync(fd, 1000, 1000);
  fs.renameSync(`${lease}.new`, lease);
  fs.fsyncSync(fd);
}
assert.equal(fs.statSync(lease, { bigint: true }).mtimeMs, 1000000n);
serve();
