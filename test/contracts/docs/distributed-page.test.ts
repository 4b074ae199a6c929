import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { ACK_WAIT_MS, JOB_EXPIRY_DAYS, MAX_DELIVERIES } from '../../../src/app/distributed/queue/limits.js';
import { splitCommand } from '../../../src/app/split-command.js';
import { findNatsServer } from '../../../src/runtime/nats/find-server.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { MISSING_NATS_SERVER } from '../../support/nats/jetstream.js';

/** pages.test.ts runs the page's `sh` block. These tests cover its other examples. */
const page = readRepositoryFile('docs/distributed.md');
const blockOf = (info: string) => parseCodeBlocks(page).find((block) => block.info === info)!.text;

interface WorkflowJob {
  strategy?: { matrix: { shard: number[] } };
  steps: { run?: string }[];
}

test("the workflow's merge covers the seeds of its shards", () =>
  inTempDir(async (folder) => {
    const { shard, merge } = (load(blockOf('yaml workflow')) as { jobs: Record<string, WorkflowJob> }).jobs;
    const run = ({ steps }: WorkflowJob, ...extra: string[]) => {
      const line = steps
        .find((step) => step.run?.startsWith('npx touchstone'))!
        .run!.replace('my-scenario.yaml --node "python3 my_node.py"', 'mutex-ledger/reference-double-spend')
        .replace('--seeds 20000', '--seeds 4')
        .replace(/\$\{\{ github.run_number }}/, '7')
        .replace(/\$\{\{ matrix.shard }}/, () => extra.shift()!);
      const words = splitCommand(line.trim()).slice(2);
      return runCli([...words.map((word) => (word === 'shards' ? folder : word)), ...extra]);
    };
    for (const index of shard!.strategy!.matrix.shard) expect((await run(shard!, String(index))).code).toBe(0);
    const { code, out } = await run(merge!, '--json', '--out', join(folder, 'runs'));
    expect({ code, ...JSON.parse(out) }).toMatchObject({ code: 0, firstSeed: 7_000_000, passed: 4 });
  }));

testUnlessMissing(MISSING_NATS_SERVER)('nats-server accepts the configuration', () =>
  inTempDir((cwd) => {
    writeFileSync(join(cwd, 'nats.conf'), blockOf('conf'));
    const env = { SERVER_NAME: 'first', NATS_PASSWORD: 'YourOwnPassword' };
    // With -t, the server only validates the file. It neither listens nor connects.
    const { status, stderr } = spawnSync(findNatsServer()!, ['-t', '-c', 'nats.conf'], { cwd, env, encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining('is valid') });
  }),
);

test.each([
  `given up after ${MAX_DELIVERIES} deliveries`,
  `after ${ACK_WAIT_MS / 1000} s of silence`,
  `${JOB_EXPIRY_DAYS} or more days later`,
])('the reference agrees with the code on "%s"', (text) => {
  expect(readRepositoryFile('docs/reference/machines.md').replace(/\s+/g, ' ')).toContain(text);
});
