import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quantile } from './compare-checkouts.js';
import { measureCommand } from './measure-command.js';

const MAX_RATIO = 1.5;

/** The corrected runs are tiny, which makes the ratio as high as it gets. */
const CASES = {
  'one unknown key': {
    rejected: '{system: mutex-ledger, workload: {operations: 5}, network: {latency: 5ms}}',
    corrected: '{system: mutex-ledger, workload: {operations: 5}, network: {delay: 5ms}}',
  },
  'six mistakes that hide each other': {
    rejected: '{system: snapshots, repeat: 5, actions: [concurrent: [transfer: {dest: n2, amount: 1}]]}',
    corrected: '{system: snapshot-bank, steps: [together: [send: {to: n2, amount: 1}], snapshot: {}]}',
  },
};

/** Compares the CPU time of rejecting a scenario with that of running its corrected form. The two alternate. */
export async function benchRejecting(rounds = 9): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'rejecting-'));
  const measure = (text: string, exitCode: number): number => {
    const file = join(folder, 'scenario.yaml');
    writeFileSync(file, text);
    const { status, stdout, stderr, seconds } = measureCommand(['run', file, '--sim', '--out', folder]);
    if (status !== exitCode) throw new Error(`${text} exited with ${status}, not ${exitCode}:\n${stdout}${stderr}`);
    return seconds;
  };
  try {
    for (const [name, texts] of Object.entries(CASES)) {
      const samples = Array.from({ length: rounds }, () => ({
        rejected: measure(texts.rejected, 2),
        corrected: measure(texts.corrected, 0),
      }));
      const rejected = quantile(samples.map((sample) => sample.rejected));
      const corrected = quantile(samples.map((sample) => sample.corrected));
      const times = `${rejected.toFixed(2)} CPU s to reject, ${corrected.toFixed(2)} to run`;
      console.log(`  ${name}: ${times}; ratio ${(rejected / corrected).toFixed(2)} (target: at most ${MAX_RATIO})`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
