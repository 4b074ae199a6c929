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

/** The first flags are those with which the failure was kept. failures/cpp.yaml was written by 7b0f4dbf. */
const LANGUAGES = [
  {
    extension: 'cpp',
    probe: ['g++', '--version'],
    comment: '//',
    build: (flags: string) => `g++ ${flags} -pthread -o server server.cpp`,
    flags: ['-g -O1', '-O2', '-g -O0', '-O3 -s'],
    logging: [
      '    int now =',
      'static std::mutex log; for (int i = 0; i < 3; i++) { log.lock(); fputs("x", stderr); log.unlock(); }\n$&',
    ],
    fix: ['    int now =', 'static std::mutex whole; std::lock_guard<std::mutex> hold(whole);\n$&'],
  },
  {
    extension: 'go',
    probe: ['go', 'version'],
    comment: '//',
    build: (flags: string) => `CGO_ENABLED=0 go build ${flags} -o server server.go`,
    flags: ['', '-ldflags=-w', '-gcflags="-N -l"', '-ldflags=-s'],
    logging: [/(package main)(.*func apply[^\n]*)/s, '$1\nimport "log"$2\nlog.Print(1)\nlog.Print(2)'],
    fix: [/func apply.*/, 'var whole sync.Mutex\n$&\nwhole.Lock()\ndefer whole.Unlock()'],
  },
  {
    extension: 'py',
    probe: ['/usr/bin/python3', '--version'],
    comment: '#',
    build: (flags: string) =>
      `printf '#!/bin/sh\\nexec /usr/bin/python3 ${flags} "$0.py" "$@"' >server && chmod +x server`,
    flags: ['', '-O', '-S', '-X dev'],
    logging: [/(.*)(now = load)/s, 'import logging\n$1logging.warning(kind); logging.warning(key); $2'],
    fix: [/(def serve.*)(link.sendall)/s, 'whole = threading.Lock()\n$1with whole: $2'],
  },
] as const;

const EVENT_LOOP = `pollfd all[64] = {{listener, POLLIN}};
  for (int count = 1; poll(all, count, -1);) {
    for (int i = 1; i < count; i++) if (all[i].revents == POLLIN) serve(all[i].fd); else if (all[i].revents) all[i].fd = -1;
    if (all[0].revents) all[count++] = {accept(listener, 0, 0), POLLIN | POLLRDHUP};
  }`;

describe.each(LANGUAGES)('a kept race in server.$extension', (language) => {
  const { extension, probe, comment, build, flags, logging, fix } = language;
  const testIfInstalled = testUnlessMissing(probeNativeLink(), probeProgram(probe[0], parent, probe[0], probe[1]));

  async function runAfter(edit: Edit, buildFlags: string = flags[0]) {
    const folder = mkdtempSync(join(parent, 'project-'));
    cpSync(TESTDATA, folder, { recursive: true });
    const file = join(folder, `server.${extension}`);
    const source = readFileSync(file, 'utf8');
    expect([edit(source), buildFlags]).not.toEqual([source, flags[0]]);
    writeFileSync(file, edit(source));
    execSync(build(buildFlags), { cwd: folder });
    const { code, out } = await runCli([
      'run',
      join(folder, `failures/${extension}.yaml`),
      '--out',
      join(folder, 'runs'),
    ]);
    return { code, out: out.replace(/\s+/g, ' ') };
  }

  const addComments =
    (count: number): Edit =>
    (source) =>
      `${comment} A comment.\n`.repeat(count) + source;
  const rename: Edit = (source) => source.replaceAll('save(', 'store(');
  const swapNames: Edit = (source) =>
    source.replace(/(save|load)\(/g, (call) => (call === 'save(' ? 'load(' : 'save('));
  const move: Edit = (source) => source.replace(/^(\w+ load\(.*?\n\n)(.*?\n\n)/ms, '$2$1');
  const all: Edit = (source) => addComments(3)(rename(move(source)));
  const edits: [name: string, edit: Edit, flags?: string][] = [
    ['a comment', addComments(1)],
    [`all edits and ${flags[1]}`, all, flags[1]],
    ['an exchange of names', swapNames],
    ['another function has taken its line and name', (source) => swapNames(move(source))],
    ['all edits', all],
    ['added logging, which takes a lock', (source) => source.replace(logging[0], logging[1])],
    ...flags.slice(2).map((other): (typeof edits)[0] => [other, String, other]),
  ];
  if (extension === 'cpp') {
    const addLocks: Edit = (source) =>
      rename(source).replace(fix[0], `static std::mutex other;\n${'other.lock(); other.unlock();\n'.repeat(60)}$&`);
    edits.push(['sixty new places', addLocks], ['sixty new passes through the same place', addLocks, '-O0']);
  }
  for (const [name, edit, buildFlags] of edits)
    testIfInstalled(`still fails after ${name}`, async () => {
      expect(await runAfter(edit, buildFlags)).toEqual({
        code: 1,
        out: expect.stringMatching(/^FAIL linearizability/),
      });
    });

  testIfInstalled('passes after its fix, and says what was tried', async () => {
    const result = await runAfter((source) => rename(source.replace(fix[0], fix[1])));
    expect(result).toEqual({ code: 0, out: expect.stringMatching(/stalled at \d+ of the \d+ places/) });
  });

  if (extension === 'cpp')
    testIfInstalled('is undecided if nothing can stall any more', async () => {
      const withOneThread: Edit = (source) =>
        source
          .replace('while (fgets', 'if (fgets')
          .replace('fclose(in);', '')
          .replace(/for \(;;\).*/, EVENT_LOOP)
          .replace(/^/, '#include <poll.h>\n');
      expect(await runAfter(withOneThread)).toEqual({ code: 3, out: expect.stringContaining('no other place') });
    });
});
