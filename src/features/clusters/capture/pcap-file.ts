import { openReplacement } from '../../../support/files/replace-file.js';
import { currentMasker } from '../../../support/secrets/redact.js';
import { maskSecretBytes } from '../../../support/secrets/redact-bytes.js';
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
  const file = openReplacement(path, { mode: OWNER_ONLY });
  const blocks: Buffer[] = [];
  let size = 0;
  let failure: unknown;

  function flush(): void {
    const bytes = maskSecretBytes(Buffer.concat(blocks.splice(0)), currentMasker().distinctive);
    size = 0;
    try {
      if (failure === undefined) file.write(bytes);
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
      try {
        if (failure !== undefined) throw failure;
        file.commit();
      } finally {
        file.discard();
      }
    },
  };
}
