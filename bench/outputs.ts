import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { type ClusterOutputShape, generateClusterOutput, withWrongBalance } from '../test/generators/cluster-output.js';
import { measureCommand } from './measure-command.js';

const TRANSFERS = 1000;
const VERDICTS = ['pass', 'fail', 'error', 'unknown'];
const ORDERS = [
  ['input', 'input'],
  ['input', 'none'],
  ['shuffled', 'execution'],
  ['shuffled', 'input'],
  ['nearby', 'none'],
  ['shuffled', 'none'],
] as const;

/** Measures `touchstone check` on correct assignment outputs of 1,000 transfers, and on copies with a wrong balance. */
export async function benchOutputs(keywords: readonly string[] = []): Promise<void> {
  for (const system of ['paxos-bank', 'shard-bank'] as const)
    for (const accounts of [10, 100, 1000])
      for (const [execution, outcomes] of ORDERS) {
        const words = [system, `accounts=${accounts}`, `execution=${execution}`, `outcomes=${outcomes}`];
        if (!keywords.every((keyword) => words.includes(keyword))) continue;
        const shape: ClusterOutputShape = { system, transfers: TRANSFERS, accounts, execution, outcomes };
        const { input, output } = generateClusterOutput(shape, 1);
        const correct = await measure(system, input, output);
        const wrong = await measure(system, input, withWrongBalance(output, [1, 2, 3]));
        console.log(`  ${words.join(' ').padEnd(64)} correct: ${correct}   wrong: ${wrong}`);
      }
}

function measure(system: string, input: string, output: string): Promise<string> {
  return inTempDir(async (folder) => {
    const inputFile = join(folder, 'input.csv');
    const outputFile = join(folder, 'output.txt');
    writeFileSync(inputFile, input);
    writeFileSync(outputFile, output);
    const command = ['check', '--system', system, '--input', inputFile, '--output', outputFile];
    const { status, seconds, megabytes } = measureCommand(command);
    return `${VERDICTS[status ?? 2]}, ${seconds.toFixed(1)} CPU s, ${megabytes.toFixed(0)} MB`;
  });
}
