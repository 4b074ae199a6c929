import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

export const FINDING_FOLDER = join(PACKAGE_ROOT, 'bench', 'finding');

export interface Protocol {
  /** The node is NAME.mjs. It is correct unless it gets `--bug`. */
  name: string;
  /** The name of a built-in system, or the path of a system file. */
  system: string;
  bugs: readonly string[];
}

/** The nodes with planted bugs, other than Raft. A node has one row for each system that its bugs need. */
export const PROTOCOLS: readonly Protocol[] = [
  {
    name: 'vr',
    system: 'bank',
    bugs: ['checkpoint-without-results', 'longest-log-wins', 'truncate-before-transfer', 'view-not-saved'],
  },
  { name: 'vr', system: join(FINDING_FOLDER, 'skewed-bank.yaml'), bugs: ['lease-on-wall-clock'] },
  {
    name: 'twopc',
    system: 'txn-list-append',
    bugs: [
      'commit-before-logged',
      'id-reused-after-restart',
      'prepared-expires',
      'reader-unlocks-early',
      'recovery-rewrites-in-place',
    ],
  },
  {
    name: 'isr',
    system: 'kafka',
    bugs: ['joiner-not-awaited', 'segments-sorted-as-text', 'truncate-to-watermark', 'unclean-election'],
  },
  { name: 'flush', system: 'broadcast', bugs: ['never-resends', 'overflow'] },
  {
    name: 'caspaxos',
    system: 'lin-kv',
    bugs: [
      'accept-keeps-old-promise',
      'ballots-compared-as-text',
      'duplicate-votes-counted',
      'promise-not-synced',
      'read-skips-accept',
      'retry-applies-again',
    ],
  },
  {
    name: 'chain',
    system: join(FINDING_FOLDER, 'chain.yaml'),
    bugs: [
      'gap-not-detected',
      'ids-not-recovered',
      'joiner-reads-early',
      'lease-starts-at-receipt',
      'master-forgets-leases',
      'rejoin-keeps-own-log',
    ],
  },
];

/** Returns the command that runs the node NAME.mjs of this folder. */
export function protocolCommand(name: string, ...flags: string[]): string[] {
  return [process.execPath, join(FINDING_FOLDER, `${name}.mjs`), ...flags];
}
