import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

/** Programs that print and read at a prompt, and never flush. */

const missing = probeNativeLink();
const testNatively = testUnlessMissing(missing);
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'member-terminals-'));
beforeAll(
  () => void (missing ?? execFileSync('cc', ['-o', join(parent, 'prompt'), join(TESTDATA, 'prompt.c')])),
  60_000,
);
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

interface Project {
  system: object;
  members: object;
  scenario: object;
  invoke: string;
}

function writeProject({ system, members, scenario, invoke }: Project): string {
  const folder = mkdtempSync(join(parent, 'project-'));
  const adapter = `export default { open: (member) => member, async invoke(member, request) { ${invoke} } };`;
  writeFileSync(join(folder, 'adapter.mjs'), adapter);
  writeFileSync(
    join(folder, 'system.yaml'),
    JSON.stringify({ name: 'prompt', adapter: 'adapter.mjs', members, ...system }),
  );
  writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify({ system: './system.yaml', ...scenario }));
  return join(folder, 'scenario.yaml');
}

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli(args);
  return (out + err).replace(/\s+/g, ' ');
}

const run = (project: Project, ...flags: string[]) =>
  touchstone('run', writeProject(project), ...flags, '--out', join(parent, 'runs'));
const historyOf = (output: string) => /history (\S+\.jsonl)/.exec(output)![1]!;

const PRINTS = {
  locked: '^Entering',
  unlocked: '^Leaving',
  send: 'sending (?P<type>\\w+)',
  recv: 'got (?<type>\\w+) from (?<from>n\\d)',
};

function lockProject(mode: string, prints: object = {}): Project {
  const workAt = (at: string) => ({ client: at.replace('n', 'c'), at, do: 'work' });
  return {
    system: {
      operations: { work: {} },
      mutualExclusion: { enter: 'locked', leave: 'unlocked' },
      checks: ['mutual-exclusion'],
      limits: { timeout: '20s' },
    },
    members: {
      ...{ count: 2, ports: ['peer'], startOrder: ['n1'], prints: { ...PRINTS, ...prints } },
      command: `python3 -S ${TESTDATA}/prompt.py {name} {first:{host}} {first:{port.peer}} ${mode}`,
    },
    scenario: { steps: [{ together: [workAt('n1'), workAt('n2')] }] },
    invoke: "member.console.send('work'); await member.console.waitFor(/^Done/);",
  };
}

function setProject(scenario: object = {}, argument = ''): Project {
  return {
    system: { extends: 'g-set' },
    members: { command: `${parent}/prompt ${argument}` },
    scenario: { workload: { clients: 3, think: '10ms', duration: '400ms', calm: 'all' }, ...scenario },
    invoke: `const { send, waitFor } = member.console;
      send(request.type === 'add' ? 'add ' + request.element : 'read');
      await new Promise((resolve) => setTimeout(resolve, 5));
      const [, verb, numbers] = await waitFor(/^(Added|Elements):?(.*)/);
      await waitFor(/^set> $/);
      if (verb === 'Elements') return { value: numbers.split(' ').filter(Boolean).map(Number) };
      if (Number(numbers) !== request.element) throw new ReferenceError('this is the reply to another request');`,
  };
}

const FAULTS = [
  { at: '100ms', for: '50ms', crash: 'n0' },
  { at: '250ms', for: '50ms', pause: 'n0' },
];

for (const [host, flags] of Object.entries({ 'in the simulator': ['--sim'], 'in real time': [] })) {
  testNatively(`a correct lock passes, and sees no connection from startOrder, ${host}`, async () => {
    const output = await run(lockProject('buffered', { reached: 'entered the critical' }), ...flags);
    expect(output).toMatch(/^PASS/);
    const checked = await touchstone('check', historyOf(output));
    for (const report of [output, checked]) {
      expect(report).toContain(
        'no printed line matched members.prints.reached (entered the critical). The closest lines: "',
      );
      expect(report).toContain('n1 and n2 opened the file in TOUCHSTONE_EVENTS, but it stayed empty');
    }
    expect(readFileSync(historyOf(output), 'utf8')).toContain('{"kind":"recv","type":"GRANT","from":"n1"}');
  });

  testNatively(`three clients share the console of a member without ports, through faults, ${host}`, async () => {
    expect(await run(setProject({ faults: FAULTS }), ...flags)).toMatch(/^PASS.* 2 of 2 faults hit/);
  });
}

testNatively('printed lines convict a member that ignores the lock', async () => {
  expect(await run(lockProject('careless'), '--sim')).toMatch(/^FAIL mutual-exclusion/);
});

testNatively('a wrong pattern for leaving does not fail', async () => {
  expect(await run(lockProject('plain', { unlocked: 'leaving the' }), '--sim')).toMatch(
    /^UNKNOWN.*members\.prints\.unlocked.*"Leaving the critical section"/,
  );
});

for (const mode of ['w', 'a'])
  testNatively(`an assertion in the buffer of a file with mode "${mode}" is read, or else warned of`, async () => {
    const project = setProject(
      { workload: undefined, steps: [{ client: 'c1', at: 'n0', do: { add: { element: 1 } } }] },
      mode,
    );
    expect(await run(project, '--sim')).toMatch(/^FAIL.*sorted/);
    expect(await run(project)).toContain('n0 opened the file in ANTITHESIS_SDK_LOCAL_OUTPUT, but it stayed empty');
  });

testNatively('a console that the member does not have is a mistake, with its remedy', async () => {
  const project = setProject();
  expect(await run({ ...project, members: { ...project.members, terminal: false } }, '--sim')).toMatch(
    /^BROKEN.*n0 has no console\. Set "terminal: true"/,
  );
});

test.each([
  [{ locked: ['a', '(b'] }, /system\.yaml:1:\d+.*invalid regular expression: unterminated group/],
  [{ locked: { pattern: '(?<kind>a)' } }, /the field "kind" is the key/],
  [{ locked: '\ba' }, /control character.*single quotes/],
  [{ timer: 'a' }, /Touchstone itself defines the event "timer"/],
])('rejects the prints %j', async (prints, message) => {
  expect(await run(lockProject('plain', prints), '--sim')).toMatch(message);
});
