import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FINDING_FOLDER, PROTOCOLS } from '../../bench/finding/protocols.js';
import { EXIT } from '../../src/app/exit-code.js';
import { runCli } from '../support/cli/run-cli.js';
import type { Campaign } from './campaign.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

const BUGS = [
  'raft-bank/apply-twice',
  'raft-bank/read-no-quorum',
  'raft-bank/follower-no-sync',
  'vr/longest-log-wins',
  'twopc/commit-before-logged',
  'twopc/reader-unlocks-early',
  'isr/unclean-election',
  'caspaxos/read-skips-accept',
  'caspaxos/retry-applies-again',
  'chain/gap-not-detected',
  'flush/never-resends',
];

/** Lines to put before a node's source. None of them touches its bug. */
const UNRELATED_EDITS = {
  'a slower timer': 'const setInterval = (tick, ms) => globalThis.setInterval(tick, ms * 1.1);',
  'a faster timer': 'const setInterval = (tick, ms) => globalThis.setInterval(tick, ms * 0.9);',
  'another message': `setInterval(() => {
    const [src, others] = me?.peers ? [me.id, me.peers] : [me, peers ?? []];
    for (const dest of others) console.log(JSON.stringify({ src, dest, body: { type: 'statistics' } }));
  }, 170);`,
};

/** A case is named PROTOCOL/BUG. Its search always begins at seed 1. */
export const keptFailuresCampaign: Campaign = {
  description: 'a kept failure still fails after an unrelated edit of its node, and passes once the bug is fixed',
  seeds: 1,
  shortCase: { test: 'test/contracts/readme-paths.slow.test.ts' },
  cases: () => BUGS,
  async runRange(name, seed) {
    const problems = await inTempDir((folder) => tryKeptFailure(name, folder));
    return tallyProblems(seed, 1, problems.length === 0 ? [] : [problems.join('; ')]);
  },
  findProblems: requireAllPass,
};

/** Keeps a failure in a copy of the nodes, runs it on edited ones, and returns what went wrong. */
async function tryKeptFailure(name: string, folder: string): Promise<string[]> {
  const protocol = dirname(name);
  const bug = basename(name);
  const system = PROTOCOLS.find((row) => row.name === protocol && row.bugs.includes(bug))?.system ?? 'bank';
  const [script, failures, out] = [`${protocol}.mjs`, 'failures', 'runs'].map((file) => join(folder, file));
  const nodeFlags = (command: string) => ['--node', `node ${command}`, '--transport', 'stdio', '--out', out];
  cpSync(FINDING_FOLDER, folder, { recursive: true });
  // A timeout would make the result depend on the machine.
  const search = ['--first-seed', '1', '--shrink-timeout', '10m', '--save-failures', failures];
  await runCli(['explore', system, '--generate', ...search, ...nodeFlags(`"${script}" --bug ${bug}`)]);
  if (!existsSync(failures)) return ['no failure was kept'];

  const problems: string[] = [];
  async function expectExit(expected: number, change: string, command: string): Promise<void> {
    const { code } = await runCli(['run', failures, ...nodeFlags(command)]);
    if (code !== expected) problems.push(`the exit code is ${code} with ${change}`);
  }
  // The Raft node would answer an unknown message with an error.
  const source = readFileSync(script, 'utf8').replace('const handlers = {', '$& statistics() {},');
  for (const [change, line] of Object.entries(UNRELATED_EDITS)) {
    const edited = join(folder, `${change}.mjs`);
    writeFileSync(edited, `${line}\n${source}`);
    await expectExit(EXIT.notAsExpected, change, `"${edited}" --bug ${bug}`);
  }
  await expectExit(EXIT.asExpected, 'the fix', `"${script}"`);
  // This shows that the added message is no failure by itself.
  await expectExit(EXIT.asExpected, 'the fix and another message', `"${join(folder, 'another message.mjs')}"`);
  return problems;
}
