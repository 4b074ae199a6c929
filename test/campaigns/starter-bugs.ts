/** Bugs of the TypeScript starter of paxos-bank that only an edge case together with a fault, or a long search, shows. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { replaceInFile } from '../support/examples/copy-example.js';
import type { Campaign } from './campaign.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

interface StarterBug {
  edit: [file: string, text: string, replacement: string];
  command: string;
  rule: string;
}

const LOG = 'internal/typescript/log.mts';
const NODE = 'paxos-bank/typescript/node.mts';

const BUGS: Record<string, StarterBug> = {
  'a log that counts characters in place of bytes': {
    edit: [LOG, 'Buffer.byteLength(line)', 'line.length'],
    command: 'conform paxos-bank --only reference-edge-odd-ids-restarts --seeds 1 --jobs 1',
    rule: 'durability/lost',
  },
  'a log that does not sync what it has recovered': {
    edit: [LOG, 'synced them.\n    hasUnsyncedWrites = true;', ''],
    command: 'conform paxos-bank --only sync-recovered',
    rule: 'durability/unsafe',
  },
  'a prepared participant that aborts after 40 retries': {
    edit: [NODE, '!accounts.has(from)) sendVote', '!accounts.has(from) && attempt <= 40) sendVote'],
    // These are the seeds of conform's search.
    command: 'explore paxos-bank --first-seed 1 --seeds 52',
    rule: 'atomic-commit/',
  },
};

function runWithBug(folder: string, { edit: [file, text, replacement], command }: StarterBug) {
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/touchstone'));
  for (const part of ['internal/typescript', 'paxos-bank/typescript'])
    cpSync(join(PACKAGE_ROOT, 'examples', part), join(folder, part), { recursive: true });
  replaceInFile(join(folder, file), text, replacement);
  const args = [...command.split(' '), '--node', `node ${NODE}`, '--sim', '--no-shrink'];
  return spawnSync(process.execPath, [compiledEntry('src/cli/main.ts'), ...args], { cwd: folder, encoding: 'utf8' });
}

export const starterBugsCampaign: Campaign = {
  description: 'conform finds rare bugs in the TypeScript starter of paxos-bank',
  seeds: 1,
  seedsFor: () => 1,
  shortCase: { test: 'src/cli/starters/typescript.slow.test.ts' },
  cases: () => Object.keys(BUGS),
  runSeed: (name) => (seed) =>
    inTempDir(async (folder) => {
      const { status, stdout, stderr } = runWithBug(folder, BUGS[name]);
      const isFound = status === 1 && stdout.includes(BUGS[name].rule);
      return tallyProblems(seed, 1, isFound ? [] : [`exit code ${status}\n${stdout}${stderr}`]);
    }),
  findProblems: requireAllPass,
};
