import { closeSync, fchmodSync, fstatSync, openSync, writeFileSync } from 'node:fs';
import { withErrorPath } from '../../../support/error-path.js';
import { currentMasker } from '../../../support/redact.js';
import { maskSecretBytes } from '../../../support/redact-bytes.js';
import type { NetworkTap } from '../../simulators/network/tap.js';
import { createPacketCapture } from './packet-capture.js';

export interface PcapFile {
  tap: NetworkTap;
  /** Throws the first error of a write, which must not disturb the run. */
  close(): void;
}

const BUFFER_BYTES = 2 ** 20;
/** Only the known secrets are masked, and only within one packet. */
const OWNER_ONLY = 0o600;

export function openPcapFile(path: string): PcapFile {
  const fd = openSync(path, 'w', OWNER_ONLY);
  // A file that existed keeps its mode. A pipe or a device is not ours to change.
  if (fstatSync(fd).isFile()) withErrorPath(path, () => fchmodSync(fd, OWNER_ONLY));
  const blocks: Buffer[] = [];
  let size = 0;
  let failure: unknown;

  function flush(): void {
    const bytes = maskSecretBytes(Buffer.concat(blocks.splice(0)), currentMasker().distinctive);
    size = 0;
    try {
      if (failure === undefined) withErrorPath(path, () => writeFileSync(fd, bytes));
    } catch (error) {
      failure = error;
    }
  }

  const capture = createPacketCapture((block) => {
    blocks.push(block);
    size += block.length;
    if (size >= BUFFER_BYTES) flush();
  });
  return {
    tap: capture.tap,
    close() {
      capture.finish();
      flush();
      closeSync(fd);
      if (failure !== undefined) throw failure;
    },
  };
}
