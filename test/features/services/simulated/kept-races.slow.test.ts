import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

// A fixed race passes only after hundreds of schedules, so the campaign `simulated-servers` has that case.

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/kept-race');
const parent = mkdtempSync(join(tmpdir(), 'kept-races-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
skipConfirmations();

type Edit = (source: string) => string;

/** Those with which the failure was kept. An earlier version of Touchstone wrote failures/cpp.yaml. */
const FLAGS = '-g -O1';

const EVENT_LOOP = `pollfd all[64] = {{listener, POLLIN}};
  for (int count = 1; poll(all, count, -1);) {
    for (int i = 1; i < count; i++) if (all[i].revents == POLLIN) serve(all[i].fd); else if (all[i].revents) all[i].fd = -1;
    if (all[0].revents) all[count++] = {accept(listener, 0, 0), POLLIN | POLLRDHUP};
  }`;

const testCpp = testUnlessMissing(probeNativeLink(), probeProgram('g++', parent, 'g++', '--version'));

async function runAfter(edit: Edit, flags = FLAGS) {
  const folder = mkdtempSync(join(parent, 'project-'));
  cpSync(TESTDATA, folder, { recursive: true });
  const file = join(folder, 'server.cpp');
  const source = readFileSync(file, 'utf8');
  expect(edit(source)).not.toEqual(source);
  writeFileSync(file, edit(source));
  execSync(`g++ ${flags} -pthread -o server server.cpp`, { cwd: folder });
  const { code, out } = await runCli(['run', join(folder, 'failures/cpp.yaml'), '--out', join(folder, 'runs')]);
  return { code, out: out.replace(/\s+/g, ' ') };
}

const rename: Edit = (source) => source.replaceAll('save(', 'store(');
const move: Edit = (source) => source.replace(/^(\w+ load\(.*?\n\n)(.*?\n\n)/ms, '$2$1');

testCpp('a kept race still fails after a comment, a new name, a move and -O3 -s', async () => {
  const result = await runAfter((source) => `// A comment.\n${rename(move(source))}`, '-O3 -s');
  expect(result).toEqual({ code: 1, out: expect.stringMatching(/^FAIL linearizability/) });
});

testCpp('a kept race is undecided if nothing can stall any more', async () => {
  const withOneThread: Edit = (source) =>
    source
      .replace('while (fgets', 'if (fgets')
      .replace('fclose(in);', '')
      .replace(/for \(;;\).*/, EVENT_LOOP)
      .replace(/^/, '#include <poll.h>\n');
  expect(await runAfter(withOneThread)).toEqual({ code: 3, out: expect.stringContaining('no other place') });
});
