import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/kept-race');
const parent = mkdtempSync(join(tmpdir(), 'kept-races-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

type Edit = (source: string) => string;

/** `flags` are those with which the failure was kept. An earlier version of Touchstone wrote failures/cpp.yaml. */
const LANGUAGES = {
  cpp: {
    probe: ['g++', '--version'],
    flags: '-g -O1',
    build: (flags: string) => `g++ ${flags} -pthread -o server server.cpp`,
  },
  go: {
    probe: ['go', 'version'],
    flags: '',
    build: (flags: string) => `CGO_ENABLED=0 go build ${flags} -o server server.go`,
  },
} as const;

type Language = keyof typeof LANGUAGES;

const EVENT_LOOP = `pollfd all[64] = {{listener, POLLIN}};
  for (int count = 1; poll(all, count, -1);) {
    for (int i = 1; i < count; i++) if (all[i].revents == POLLIN) serve(all[i].fd); else if (all[i].revents) all[i].fd = -1;
    if (all[0].revents) all[count++] = {accept(listener, 0, 0), POLLIN | POLLRDHUP};
  }`;

function testWith(language: Language) {
  const [program, flag] = LANGUAGES[language].probe;
  return testUnlessMissing(probeNativeLink(), probeProgram(program, parent, program, flag));
}

async function runAfter(language: Language, edit: Edit, buildFlags: string = LANGUAGES[language].flags) {
  const { flags, build } = LANGUAGES[language];
  const folder = mkdtempSync(join(parent, 'project-'));
  cpSync(TESTDATA, folder, { recursive: true });
  const file = join(folder, `server.${language}`);
  const source = readFileSync(file, 'utf8');
  expect([edit(source), buildFlags]).not.toEqual([source, flags]);
  writeFileSync(file, edit(source));
  execSync(build(buildFlags), { cwd: folder });
  const { code, out } = await runCli(['run', join(folder, `failures/${language}.yaml`), '--out', join(folder, 'runs')]);
  return { code, out: out.replace(/\s+/g, ' ') };
}

const rename: Edit = (source) => source.replaceAll('save(', 'store(');
const move: Edit = (source) => source.replace(/^(\w+ load\(.*?\n\n)(.*?\n\n)/ms, '$2$1');

testWith('cpp')('a kept race still fails after a comment, a new name, a move and -O3 -s', async () => {
  const result = await runAfter('cpp', (source) => `// A comment.\n${rename(move(source))}`, '-O3 -s');
  expect(result).toEqual({ code: 1, out: expect.stringMatching(/^FAIL linearizability/) });
});

testWith('go')('a kept race passes after its fix, and the report says what was tried', async () => {
  const fix: Edit = (source) =>
    source.replace(/func apply.*/, 'var whole sync.Mutex\n$&\nwhole.Lock()\ndefer whole.Unlock()');
  const result = await runAfter('go', (source) => rename(fix(source)));
  expect(result).toEqual({ code: 0, out: expect.stringMatching(/stalled at \d+ of the \d+ places/) });
});

testWith('cpp')('a kept race is undecided if nothing can stall any more', async () => {
  const withOneThread: Edit = (source) =>
    source
      .replace('while (fgets', 'if (fgets')
      .replace('fclose(in);', '')
      .replace(/for \(;;\).*/, EVENT_LOOP)
      .replace(/^/, '#include <poll.h>\n');
  expect(await runAfter('cpp', withOneThread)).toEqual({ code: 3, out: expect.stringContaining('no other place') });
});
