/** The projects that `init --system FILE` writes must build, start, and be enough to implement the system in. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openScenario } from '../../../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';
import { useNodeProject } from '../../support/node-project.js';

const project = useNodeProject();
const ODD_NAMES = join(PACKAGE_ROOT, 'src/cli/starters/system/testdata/odd-names.yaml');
const TSC = join(PACKAGE_ROOT, 'node_modules/.bin/tsc');

const LOCK = `name: lock
operations:
  work: {args: {size: {int: [1, 9]}}, reply: {required: [size], properties: {size: {type: integer}}}}
messages: {token: null}
events: [locked, unlocked]
mutualExclusion: {enter: locked, leave: unlocked}
checks: [mutual-exclusion]
`;

/** The lock's check passes only with order evidence. The last steps test what the plumbing does by itself. */
const LOCK_STEPS = `system: spec/lock.yaml
nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {work: {size: 7}}, expect: {size: 7}}
  - {until: {event: unlocked, node: n2}}
  - {probe: n1}
  - {client: c1, at: n1, raw: {type: nonsense}, expect: {code: 10}}
faults:
  - {at: 0ms, for: 1s, delay: 300ms, only: {from: n1, to: n2}}
`;

const SCRIPT_HANDLERS = [
  `node.record('locked'); node.record('unlocked'); node.send(node.peers[0], { type: 'token' });
  node.reply(message, { type: 'work_ok', size: message.body.size });`,
  "node.record('locked'); node.record('unlocked');",
];

/** `handlers` replace the lines with which those of `work` and `token` answer. */
const LANGUAGES = {
  typescript: {
    needs: 'javascript',
    file: 'src/node.ts',
    build: [[TSC]],
    flags: (folder: string) => ['--node', `node ${folder}/src/node.ts`, '--transport', 'stdio'],
    handlers: SCRIPT_HANDLERS,
  },
  javascript: {
    needs: 'javascript',
    file: 'src/node.mjs',
    build: [],
    flags: (folder: string) => ['--node', `node ${folder}/src/node.mjs`, '--transport', 'stdio'],
    handlers: SCRIPT_HANDLERS,
  },
  python: {
    needs: 'python',
    file: 'node.py',
    build: [],
    flags: (folder: string) => ['--node', `${PYTHON} ${folder}/node.py`, '--transport', 'nats'],
    handlers: [
      "self.event('locked'); self.event('unlocked'); self.send(self.peers[0], type='token'); self.reply(src, body, type='work_ok', size=body['size'])",
      "self.event('locked'); self.event('unlocked')",
    ],
  },
  go: {
    needs: 'go',
    file: 'main.go',
    build: [
      ['go', 'build', '-o', '/dev/null'],
      ['gofmt', '-l', 'internal'],
    ],
    flags: (folder: string) => ['--node', `go run -C ${folder} .`, '--transport', 'stdio'],
    handlers: [
      `s.Record(protocol.LockedEvent{}); s.Record(protocol.UnlockedEvent{}); s.Send(s.Peers[0], protocol.Token{})
      s.Reply(message.Src, message.MsgID, protocol.WorkOk{Size: message.Body.Size})`,
      's.Record(protocol.LockedEvent{}); s.Record(protocol.UnlockedEvent{})',
    ],
  },
} as const;

async function createProject(name: string, system: string, language: string): Promise<string> {
  const folder = join(project, `${name}-${language}`);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{"type": "module", "devDependencies": {"touchstone": "1.0.0"}}');
  expect(await runCli(['init', folder, '--system', system, '--language', language])).toMatchObject({
    code: 0,
    err: '',
  });
  return folder;
}

function writeSystem(name: string, text: string): string {
  writeFileSync(join(project, name), text);
  return join(project, name);
}

function expectToBuild(folder: string, commands: readonly (readonly string[])[]): void {
  for (const [program, ...args] of commands)
    expect(spawnSync(program, args, { cwd: folder, encoding: 'utf8' })).toMatchObject({
      status: 0,
      stdout: '',
      stderr: '',
    });
}

for (const [language, { needs, file, build, flags, handlers }] of Object.entries(LANGUAGES)) {
  const run = (folder: string, ...more: string[]) =>
    runCli(['run', join(folder, 'scenario.yaml'), ...flags(folder), '--out', join(folder, 'runs'), ...more]);

  testWithLanguages(needs)(`with odd names, the skeleton in ${language} builds, and says what to write`, async () => {
    const folder = await createProject('odd', ODD_NAMES, language);
    expectToBuild(folder, build);
    const { code, out } = await run(folder, '--sim');
    expect([code, out.replace(/\s+/g, ' ')]).toEqual([3, expect.stringContaining(`write its handler in ${file}`)]);
  });

  testWithLanguages(needs)(
    `with its handlers, a node in ${language} passes in the simulator and in real time`,
    async () => {
      const folder = await createProject('lock', writeSystem('lock.yaml', LOCK), language);
      const bodies: string[] = [...handlers];
      const text = readFileSync(join(folder, file), 'utf8').replace(
        /\S.*is not implemented yet.*/g,
        () => bodies.shift()!,
      );
      writeFileSync(join(folder, file), text);
      writeFileSync(join(folder, 'scenario.yaml'), LOCK_STEPS);
      expectToBuild(folder, build);
      expect(await run(folder, '--sim')).toMatchObject({ code: 0 });
      expect(await run(folder)).toMatchObject({ code: 0 });
    },
  );
}

// Go is strict about the types of the settings.
for (const base of ['paxos-bank', 'broadcast'])
  testWithLanguages('go')(`the skeletons of a system that extends ${base} build and start`, async () => {
    const system = writeSystem(`${base}.yaml`, `name: my-${base}\nextends: ${base}\n`);
    expectToBuild(await createProject(base, system, 'typescript'), [[TSC]]);
    const folder = await createProject(base, system, 'go');
    expectToBuild(folder, [['go', 'build', '-o', 'node']]);
    const { config } = openScenario(join(folder, 'scenario.yaml'));
    const input = JSON.stringify({ src: 'harness', body: { type: 'init', msg_id: 1, node_ids: ['n1'], config } });
    expect(spawnSync(join(folder, 'node'), { input, encoding: 'utf8' })).toMatchObject({
      stdout: expect.stringContaining('init_ok'),
      stderr: '',
    });
  });

test('a system of servers has no node to write', async () => {
  const { code, err } = await runCli(['init', project, '--system', join(PACKAGE_ROOT, 'examples/wallet/system.yaml')]);
  expect([code, err]).toEqual([2, expect.stringContaining('describes servers')]);
});

test('a project that is no ES module is told to become one, which the skeleton in TypeScript needs', async () => {
  const folder = join(project, 'commonjs');
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{"type": "commonjs", "devDependencies": {"touchstone": "1.0.0"}}');
  const { out } = await runCli([
    'init',
    folder,
    '--system',
    writeSystem('lock.yaml', LOCK),
    '--language',
    'typescript',
  ]);
  expect(out).toContain('npm pkg set type=module');
});
