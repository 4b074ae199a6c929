import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { pipedInput, runCli } from '../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../support/external-programs.js';

const FIND_INITDB = 'command -v initdb || ls /usr/lib/postgresql/*/bin/initdb';
const testWithPostgres = testUnlessMissing(
  probeProgram('PostgreSQL', PACKAGE_ROOT, 'sh', '-c', FIND_INITDB),
  probeProgram('the package pg', PACKAGE_ROOT, process.execPath, '-e', 'require.resolve("pg")'),
);
const testWithoutTools = testUnlessMissing();

let out: string;
beforeEach(() => void (out = mkdtempSync(join(tmpdir(), 'outside-examples-'))));
afterEach(() => rmSync(out, { recursive: true, force: true }));

const example = (path: string) => join(PACKAGE_ROOT, 'examples', path);

async function run(scenario: string): Promise<{ code: number; report: string }> {
  const { code, out: report, err } = await runCli(['run', scenario, '--verbose', '--out', join(out, 'runs')]);
  return { code, report: (report + err).replace(/\s+/g, ' ') };
}

function readRunFile(name: string): string {
  const runs = join(out, 'runs');
  return readFileSync(join(runs, readdirSync(runs)[0]!, name), 'utf8');
}

async function expectPass(scenario: string): Promise<string> {
  const { code, report } = await run(scenario);
  expect(report).toMatch(/^PASS .* pass linearizability /);
  expect(report).not.toMatch(/never fired|did not affect/);
  expect(code).toBe(0);
  return report;
}

async function expectFailure(scenario: string, explanation: RegExp): Promise<void> {
  const { code, report } = await run(scenario);
  expect(report).toMatch(explanation);
  expect(code).toBe(1);
}

// The campaign `simulated-servers` runs the other scenarios of this example.
describe('PostgreSQL', () => {
  testWithPostgres('loses an update at READ COMMITTED', () =>
    expectFailure(example('postgresql/bugs/read-committed.yaml'), /Expected a1=8\b.* lost update/),
  );
});

describe('the HTTP service', () => {
  for (const name of ['lost-replies', 'outages'])
    testWithoutTools(
      `passes ${name}`,
      async () => void (await expectPass(example(`http-service/scenarios/${name}.yaml`))),
    );

  testWithoutTools('applies a transfer twice if a retry has no idempotency key', () =>
    expectFailure(example('http-service/bugs/retry-without-key.yaml'), /transfer c1-1 .* was applied twice/),
  );

  testWithoutTools('can be disturbed from the shell', async () => {
    const lines = 'fault command: freeze\nheal\nfault lose-reply: api, after: POST, every: 2\ntransfer a1 a2 5\nread\n';
    const args = ['shell', example('http-service/system.yaml'), '--nodes', '1', '--out', join(out, 'runs')];
    const { code, out: screen, err } = await runCli(args, pipedInput(lines));
    expect(screen + err).toContain('Ended: command freeze');
    expect(readRunFile('history.jsonl')).toContain('{"hits":1}');
    expect(code).toBe(0);
  });
});
