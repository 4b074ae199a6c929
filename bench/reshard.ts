import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReshardPlan } from '../src/banks/reshard/problem.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { generateTransfers, TRANSFER_PATTERNS, type TransferPattern } from '../test/generators/transfer-patterns.js';
import { measureCommand } from './measure-command.js';

const ACCOUNTS = 9000;
const TRANSFERS = 50_000;
const SCALE = 10;

/** Measures the cut and the CPU time of `touchstone reshard` for each pattern, and for ten times the size. */
export async function benchReshard(): Promise<void> {
  for (const pattern of Object.keys(TRANSFER_PATTERNS) as TransferPattern[]) {
    const base = await measure(pattern, 1);
    const scaled = await measure(pattern, SCALE);
    console.log(`  ${SCALE} times the size takes ${(scaled / base).toFixed(1)} times as long`);
  }
}

/** Prints the result for one input, and returns the CPU seconds of the whole command. */
function measure(pattern: TransferPattern, scale: number): Promise<number> {
  const accounts = ACCOUNTS * scale;
  const transfers = TRANSFERS * scale;
  return inTempDir(async (folder) => {
    const file = join(folder, 'input.csv');
    const rows = generateTransfers(pattern, accounts, transfers, 1).map(([from, to]) => `1,"(${from}, ${to}, 1)"\n`);
    writeFileSync(file, rows.join(''));
    const command = ['reshard', file, '--items', String(accounts), '--last', String(transfers), '--json'];
    const { status, stdout, stderr, seconds } = measureCommand(command);
    if (status !== 0) throw new Error(`touchstone reshard exited with code ${status}\n${stderr}`);
    const { cutBefore, cutAfter, moves } = JSON.parse(stdout) as ReshardPlan;
    const result = `cut ${cutBefore} -> ${cutAfter}, ${moves.length} moves, ${seconds.toFixed(2)} CPU s`;
    console.log(`  ${pattern.padEnd(11)} ${String(transfers).padStart(6)} transfers: ${result}`);
    return seconds;
  });
}
