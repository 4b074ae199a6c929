import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'typescript-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

write('tsconfig.json', '{"compilerOptions": {"paths": {"@/*": ["./*"]}}}');
write('names.ts', "export enum Name { Checker = 'never-ok', System = 'pings' }");
const checker = write(
  'checker.ts',
  `import { Checker } from 'touchstone';
  import { Name } from '@/names';
  export default {
    name: Name.Checker, says: 'an example', rules: { first: { says: 'nothing happens', kind: 'safety' } }, needs: { events: 'an event' },
    check: () => ({ violations: [{ rule: 'first', summary: 'something happened', events: [0] }], counts: { events: 1 } }),
  } satisfies Checker;`,
);

function runSystem(name: string, text: string) {
  write(name, text);
  const scenario = write('scenario.yaml', `{scenario: pings, system: ./${name}, workload: {operations: 2}}`);
  return runCli(['run', scenario, '--sim', '--out', join(folder, 'runs')]);
}

test('a system file and its checker may be TypeScript', async () => {
  const result = await runSystem(
    'system.ts',
    `import { Name } from './names.js';
    const program = (node: any) => ({ ping: (request: unknown) => node.reply(request, { type: 'ping_ok' }) });
    export default { name: Name.System, operations: { ping: {} }, program, checks: ['./checker.ts'] };`,
  );
  expect(result).toMatchObject({ code: 1, out: expect.stringContaining('never-ok/first') });
});

test.each([
  ['throws.ts', "throw new Error('no');"],
  ['invalid.mts', 'const = 1;'],
])('the error in %s has its line', async (name, statement) => {
  const result = await runSystem(name, `interface Unused {\n  field: number;\n}\n${statement}`);
  expect(result).toMatchObject({ code: 2, err: expect.stringContaining(`${name}:4:`) });
});

test('--checker and --model take TypeScript', async () => {
  const example = (name: string) => join(PACKAGE_ROOT, 'examples', 'models', name);
  const model = write('stack.ts', `enum Unused {}\n${readFileSync(example('stack.mjs'), 'utf8')}`);
  const checkWith = (file: string) => runCli(['check', example('stack.edn'), '--model', file]);
  expect(await checkWith(model)).toMatchObject({ code: (await checkWith(example('stack.mjs'))).code, err: '' });
  expect((await runCli(['check', example('register.edn'), '--checker', checker])).out).toContain('never-ok/first');
});

test('an adapter may be TypeScript, with a top-level await', async () => {
  const adapter = write(
    'adapter.ts',
    `const name: string = (await import('./names.js')).Name.System;
    export default { open() {}, invoke() {}, leader: () => name };`,
  );
  const settings = write(
    'cluster.json',
    JSON.stringify({ adapter, cluster: { members: [], groups: {}, password: 'secret' } }),
  );
  const child = spawn(process.execPath, [compiledEntry('src/features/clusters/adapter/adapter-main.ts'), 'cluster'], {
    env: { ...process.env, TOUCHSTONE_CLUSTER: settings },
  });
  child.stdin.write('{"id": 1, "hook": "load"}\n');
  const [reply] = await once(child.stdout, 'data');
  child.stdin.end();
  await once(child, 'exit');
  expect(JSON.parse(reply)).toEqual({ adapter: 'reply', id: 1, value: { leader: true, recovered: false } });
});
