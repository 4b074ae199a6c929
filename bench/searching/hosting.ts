import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { inTempDir } from '../../test/campaigns/temp-dir.js';
import { runTouchstone } from './program.js';

/** The command that tests each Node.js program. */
const COMMANDS = {
  'examples/mutex-ledger/javascript/node.mjs': 'conform mutex-ledger --first 27',
  'examples/paxos-bank/javascript/node.mjs': 'explore paxos-bank/reference-leaders-fall --first-seed 1 --seeds 10',
  'bench/finding/raft-bank.mjs': 'explore bank --transport stdio --first-seed 1 --seeds 10',
};

/** Measures whole commands with hosting and without. A program that starts with a flag of Node.js is never hosted. */
export async function compareHosting(): Promise<void> {
  console.log('  hosting');
  for (const [script, command] of Object.entries(COMMANDS)) {
    const measure = (node: string) =>
      inTempDir(async (folder) => {
        const args = [...command.split(' '), '--node', `${node} "${join(PACKAGE_ROOT, script)}"`];
        const { status, seconds } = runTouchstone(PACKAGE_ROOT, args, { folder, env: process.env });
        if (status !== 0) throw new Error(`${args.join(' ')} exited with code ${status}`);
        return seconds;
      });
    const hosted = await measure('node');
    const apart = await measure('node --no-deprecation');
    const times = `${hosted.toFixed(1)} CPU s hosted, ${apart.toFixed(1)} in processes`;
    console.log(`    ${command}: ${times}, ${(apart / hosted).toFixed(2)} times as much`);
  }
}
