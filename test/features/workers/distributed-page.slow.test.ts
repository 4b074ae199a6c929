import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { splitCommand } from '../../../src/app/split-command.js';
import { ACK_WAIT_MS, JOB_EXPIRY_DAYS, MAX_DELIVERIES } from '../../../src/features/workers/queue/limits.js';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { killCliProcesses, startCliProcess } from '../../support/cli/cli-process.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { type Command, externalCommandsOf } from '../../support/docs/commands.js';
import { checkoutShell, createPageFolder, runCommands } from '../../support/docs/page-runner.js';
import { probeLanguages } from '../../support/examples/languages.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { MISSING_NATS_SERVER, startJetStream } from '../../support/nats/jetstream.js';

/** pages.slow.test.ts runs the page's `sh` block. These tests cover the examples that no other test resembles. */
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

const [LOGIN, , SERVER, WORKER, EXPLORE] = externalCommandsOf('docs/distributed.md');
const argumentsOf = ({ line }: Command) => splitCommand(line).slice(2);
const testMachines = testUnlessMissing(MISSING_NATS_SERVER, ...probeLanguages('python'));
afterEach(killCliProcesses);

testMachines('nats-server accepts the configuration', () =>
  inTempDir(async (folder) => {
    writeFileSync(join(folder, 'nats.conf'), blockOf('conf'));
    // With -t, the server only validates the file. It neither listens nor connects.
    const validate = SERVER.line.replace('nats-server', findNatsServer()!).replace(/&$/, '-t');
    const result = await checkoutShell(`${LOGIN.line}; ${validate}`, folder);
    expect(result).toMatchObject({ code: 0, err: expect.stringContaining('is valid') });
  }),
);

testMachines('a worker runs the exploration, here with a server on loopback and fewer seeds', () =>
  inTempDir(async (parent) => {
    const cwd = createPageFolder(parent, 'docs/distributed.md');
    copyFileSync(join(cwd, 'scenarios/mutex-ledger/reference-original-example.yaml'), join(cwd, 'my-scenario.yaml'));
    const server = await startJetStream({ credentials: { user: 'touchstone', password: 'YourOwnPassword' } });
    try {
      const url = `nats://${new URL(server.url).host}`;
      startCliProcess([...argumentsOf(WORKER), '--jobs', '1'], {
        cwd,
        env: { NATS_URL: url, NATS_USER: 'touchstone', NATS_PASSWORD: 'YourOwnPassword' },
      });
      const setUp = `${LOGIN.line} NATS_URL=${url}; `;
      const explore = { ...EXPLORE, line: setUp + EXPLORE.line.replace('100000', '3') };
      await runCommands([explore], cwd);
    } finally {
      killCliProcesses();
      await server.stop();
    }
  }),
);

test.each([
  `given up after ${MAX_DELIVERIES} deliveries`,
  `after ${ACK_WAIT_MS / 1000} s of silence`,
  `${JOB_EXPIRY_DAYS} or more days later`,
])('the reference agrees with the code on "%s"', (text) => {
  expect(readRepositoryFile('docs/reference/machines.md').replace(/\s+/g, ' ')).toContain(text);
});
