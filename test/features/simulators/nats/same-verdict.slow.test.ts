/**
 * A node gets the same verdict in the simulator as on a broker. Most tests use nats-server or the embedded broker, not both.
 *
 * Each file in testdata/nodes is a node, which asserts what it expects of its client. Its first comments may state:
 *
 *     Fails: TEXT        Every host reports a violation with this text. Otherwise the node must pass.
 *     Broken: TEXT       Every host aborts the run with this text.
 *     Refused: TEXT      The portable simulator refuses it with this text, so the native one decides. Otherwise it must stay portable.
 *     Unsupported: TEXT  The same refusal, but no other host runs it. They would test only the real client, or repeat another node.
 *     Only: PACKAGE      It runs only with this JavaScript client.
 *
 * A refused node uses its real client in the native simulator, so it needs no broker to confirm it, except for `ON_BOTH_BROKERS`.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { findNatsServer } from '../../../../src/nats/find-server.js';
import { tryLaunchers } from '../../../../src/run/launcher.js';
import type { RunResult } from '../../../../src/run/result.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PYTHON, probeLanguages } from '../../../support/examples/languages.js';
import { summarizeStdioRun, useStdioPrograms } from '../../../support/examples/stdio-programs.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/simulators/nats/testdata');
const { folder, simulate, runInRealTime } = useStdioPrograms(TESTDATA);
const MISSING_HOSTS = [probeNativeLink(), findNatsServer() === undefined ? 'needs nats-server' : undefined];
const BROKERS = ['embedded', 'server'];
const CLIENTS = ['nats', '@nats-io/transport-node'];
const ON_BOTH_BROKERS = ['no-login.mjs', 'extra-subscription.mjs', 'reconnect.py'];
const READ = { client: 'c1', at: 'n1', do: { balance: {} } };

async function expectSameVerdict(
  command: string[],
  { fails, refused, unsupported, aborts }: Record<string, string | undefined>,
  brokers: string[],
) {
  const scenario = {
    nodes: { count: 1, run: { command, transport: 'nats' } },
    workload: undefined,
    steps: [READ, READ],
  };
  const program = { file: command[0]! };
  if (unsupported !== undefined)
    return expect(() => simulate(program, { scenario: { ...scenario, simulator: 'portable' } })).toThrow(unsupported);
  const summarize = (result: RunResult) => {
    const { violations, succeeded, broken } = summarizeStdioRun(result);
    const rules = [...new Set(violations.map((violation) => violation.split(':')[0]))];
    expect(violations.join('\n')).toEqual(fails === undefined ? '' : expect.stringContaining(fails));
    if (aborts !== undefined) expect(broken).toContain(aborts);
    return { rules, ...(fails === undefined && { succeeded, broken }) };
  };
  const notices: string[] = [];
  const simulated = tryLaunchers(
    {},
    (simulator) => simulate(program, { scenario: { ...scenario, simulator } }),
    (notice) => notices.push(notice),
  );
  discardPooledProcesses();
  expect(notices).toEqual(refused === undefined ? [] : [expect.stringContaining(refused)]);
  const verdict = summarize(simulated);
  if (fails === undefined) expect(verdict).toEqual({ rules: [], succeeded: 2, broken: undefined });
  for (const broker of brokers)
    expect({ broker, ...summarize(await runInRealTime(program, { scenario }, broker)) }).toEqual({
      broker,
      ...verdict,
    });
}

for (const [index, name] of readdirSync(join(TESTDATA, 'nodes')).entries()) {
  const file = join(TESTDATA, 'nodes', name);
  const source = readFileSync(file, 'utf8');
  const [fails, refused, unsupported, aborts, only] = ['Fails', 'Refused', 'Unsupported', 'Broken', 'Only'].map(
    (key) => new RegExp(`^(?:#|//) ${key}: (.*)`, 'm').exec(source)?.[1],
  );
  const expected = { fails, refused, unsupported, aborts };
  /** Only the first client gets a broker, which alternates from node to node. */
  function chooseBrokers(turn: number): string[] {
    if (ON_BOTH_BROKERS.includes(name)) return BROKERS;
    return refused === undefined && turn === 0 ? [BROKERS[index % 2]!] : [];
  }
  if (name.endsWith('.py')) {
    const missing = source.includes('nats.client')
      ? [probeProgram('nats-core', PACKAGE_ROOT, PYTHON, '-c', 'import nats.client')]
      : [];
    testUnlessMissing(
      ...MISSING_HOSTS,
      ...probeLanguages('python'),
      ...missing,
    )(name, () => expectSameVerdict([PYTHON, file], expected, chooseBrokers(0)));
    continue;
  }
  const clients = (refused ?? unsupported) === undefined ? CLIENTS : [CLIENTS[index % 2]!];
  for (const [i, client] of (only === undefined ? clients : [only]).entries())
    testUnlessMissing(...MISSING_HOSTS)(`${name} with ${client}`, () =>
      expectSameVerdict([process.execPath, file, client], expected, chooseBrokers(i)),
    );
}

testUnlessMissing(...MISSING_HOSTS, ...probeLanguages('go'))('node.go', async () => {
  const binary = join(folder, 'node');
  // The module of this example requires the client.
  execFileSync('go', ['build', '-o', binary, join(TESTDATA, 'node.go')], {
    cwd: join(PACKAGE_ROOT, 'examples/mutex-ledger/go'),
  });
  await expectSameVerdict([binary], { refused: 'without connecting to the simulator' }, ['embedded']);
  await expectSameVerdict(
    [binary, 'news'],
    {
      refused: 'without connecting to the simulator',
      fails: 'tried to subscribe to "news"',
    },
    [],
  );
});
