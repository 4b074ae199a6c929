import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { run } from '../../../../src/api/run.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { startCliProcess } from '../../../support/cli/cli-process.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { unpackPage } from '../../../support/report/unpack-page.js';

const testNatively = testUnlessMissing(probeNativeLink());
const system = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/secrets/system.yaml');
const parent = mkdtempSync(join(tmpdir(), 'secrets-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const PLANTED = {
  PAY_TOKEN: 'made-up-token',
  DATABASE_URL: 'postgres://app:made-up-url@db/x',
  SECRET_KEY_BASE: 'made-up-base\nmade-up-second-line',
  // Messages shorten it, and each format escapes it.
  CALLER_TOKEN: `made-up "<caller>" ${'made-up-ä'.repeat(40)}`,
};

const saying = (word: string) => ({
  system,
  steps: [{ wait: '1s' }, { client: 'c1', at: 'n1', do: { say: { word } } }],
});

/** Runs a command on a scenario. `OUT` in a flag stands for the folder of the results. */
async function execute(command: string, scenario: object, flags: string, variables: Record<string, string>) {
  const folder = mkdtempSync(join(parent, 'run-'));
  writeFileSync(`${folder}.yaml`, JSON.stringify(scenario));
  const args = `${flags} --json --out OUT --junit OUT/a.xml --html OUT/a.html`.trim().split(' ');
  const env = { ...variables, GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  const { ended } = startCliProcess([command, `${folder}.yaml`, ...args.map((arg) => arg.replace('OUT', folder))], {
    env,
  });
  return { folder, ...(await ended) };
}

function findLeaks({ folder, out, err }: Awaited<ReturnType<typeof execute>>): string[] {
  const files = globSync('**', { cwd: folder, ignore: ['*.pcapng'] }).map((file) => [
    file,
    unpackPage(readFileSync(join(folder, file), 'utf8')),
  ]);
  return [['stdout', out], ['stderr', err], ...files].flatMap(([name, text]) =>
    (text!.match(/made-up.{0,40}/g) ?? []).slice(0, 3).map((leak) => `${name}: ${leak}`),
  );
}

testNatively('variables that look like secrets change no verdict', async () => {
  const values = '1234 51234 true pass fail n1 verdict invariants offset'.split(' ');
  const env = {
    DATABASE_URL: 'postgres://postgres:postgres@localhost/test',
    ...Object.fromEntries(values.map((value, i) => [`DB${i}_PASSWORD`, value])),
  };
  const { code, out, folder } = await execute('run', saying('bug'), '--sim', env);
  const [{ history, checks }] = JSON.parse(out).runs;
  expect(checks).toContainEqual(expect.objectContaining({ checker: 'invariants', verdict: 'fail' }));
  expect(readFileSync(join(folder, 'a.xml'), 'utf8')).toContain(' name="invariants"');
  const checked = await startCliProcess(['check', history, '--system', system], { env }).ended;
  expect([code, checked.code]).toEqual([1, 1]);
});

testNatively("no log or report of a search with workers has a member's secrets", async () => {
  const result = await execute('explore', saying('leak'), '--sim --seeds 2 --jobs 2 --save-failures OUT/kept', PLANTED);
  expect([result.code, findLeaks(result)]).toEqual([1, []]);
});

describe.each([
  ['in simulation', '--sim'],
  ['in real time', '--nats embedded'],
])('%s', (_, host) => {
  testNatively("no log or report of a run has a member's secrets", async () => {
    const pcap = host === '--sim' ? ' --pcap OUT/a.pcapng' : '';
    const result = await execute('run', saying('leak'), `${host} --verbose --csv OUT/a.csv${pcap}`, PLANTED);
    expect([result.code, findLeaks(result)]).toEqual([1, []]);
  });

  testNatively("no log or report has a node's secrets", async () => {
    const node = join(parent, 'node.py');
    writeFileSync(node, "import os, sys\ninput()\nsys.exit(os.environ['PAY_TOKEN'] + ' ' + sys.argv[1])");
    const nodes = {
      count: 1,
      run: { command: ['python3', node, 'exits'], transport: 'stdio', inheritEnv: ['PAY_TOKEN'] },
    };
    const result = await execute('run', { system: 'echo', nodes, steps: [{ wait: '1s' }] }, host, PLANTED);
    expect(findLeaks(result)).toEqual([]);
    expect(result.err).toContain('*** exits');
  });
});

testNatively('no report has the password, token or cookie of a login', async () => {
  const scenario = {
    system: join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/page-secrets/system.yaml'),
    steps: ['login', 'list'].map((operation) => ({ client: 'c1', do: operation })),
  };
  const result = await execute('run', scenario, '--sim --verbose', {});
  const [{ history }] = JSON.parse(result.out).runs;
  const shown = await startCliProcess(['show', history, '--traffic', '--verbose']).ended;
  expect(shown.out).toContain('GET /orders/***/***');
  expect(unpackPage(readFileSync(join(result.folder, 'a.html'), 'utf8'))).toContain('{"token":"***"}');
  // The server's log and the history are saved before its secrets are known.
  const leaks = findLeaks({ ...result, out: result.out + shown.out }).filter(
    (leak) => !/(?:\.member\.log|history\.jsonl):/.test(leak),
  );
  expect([result.code, leaks]).toEqual([1, []]);
});

testNatively('the library masks a variable that a test has set', async () => {
  process.env.CALLER_TOKEN = 'made-up-late';
  const result = await run(saying('leak'), { sim: true, out: parent });
  expect(result.explain()).toContain('unknown caller <masked JWT_SECRET> <masked CALLER_TOKEN>');
  expect(result.explain({ verbose: true })).not.toContain('made-up');
});
