// Like a polyfill, it refuses to be installed twice.

import assert from 'node:assert';
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { Readable } from 'node:stream';
import { serve } from '../kit.cjs';

for (const target of [
  EventEmitter.prototype,
  Readable.prototype,
  Buffer.prototype,
  Uint8Array.prototype,
  fs.promises,
]) {
  assert(!Object.hasOwn(target, 'isExtended'));
  target.isExtended = true;
}
serve();
