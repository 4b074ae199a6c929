import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { splitCommand } from '../../../src/app/split-command.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** A user's node is explored, shrunk and replayed in the simulator. Each node here is a variant of a Python example. */

const testWithPython = testWithLanguages('python');
const folder = mkdtempSync(join(tmpdir(), 'debugging-loop-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

/** Writes a subclass of the mutex-ledger example with these methods, and returns its command. */
function writeNode(name: string, methods: string): string {
  const examples = join(PACKAGE_ROOT, 'examples');
  const paths = JSON.stringify([join(examples, 'mutex-ledger/python'), examples]);
  const source = `import asyncio, sys\nsys.path += ${paths}\nimport link, node\nclass Node(node.Node):${methods}\nasyncio.run(link.main(Node()))\n`;
  writeFileSync(join(folder, `${name}.py`), source);
  return `${PYTHON} ${join(folder, `${name}.py`)}`;
}

const touchstone = (...args: string[]) => runCli([...args, '--out', folder]);
const runPrinted = (command: string, ...more: string[]) => touchstone(...splitCommand(command).slice(2), ...more);

testWithPython('conform --sim finds and shrinks a bug, and replay tells a fix from the bug', async () => {
  const buggy = writeNode(
    'ties',
    `
    def is_first_in_queue(self):
        print('queue', sorted(self.queue.items()))
        return self.queue[self.id] == min(self.queue.values())`,
  );
  const fixed = writeNode('fixed', ' pass');
  const flags = ['--sim', '--seeds', '1', '--jobs', '1', '--fail-fast', '--json'];
  const conform = await touchstone('conform', 'mutex-ledger', '--node', buggy, ...flags);
  const { conformance, shrunk } = JSON.parse(conform.out);
  expect([conform.code, conformance.host, shrunk]).toMatchObject([1, 'sim', [{ operations: 2 }]]);
  expect(conform.err).toMatch(/\nFix next: .*\nshrunk /s);

  const rerun = await runPrinted(shrunk[0].again, '--json');
  const { history, because } = JSON.parse(rerun.out).runs[0];
  expect([rerun.code, because]).toEqual([1, expect.stringContaining('mutual-exclusion/')]);
  expect(readFileSync(join(dirname(history), 'n1.1.log'), 'utf8')).toContain('queue [');

  expect(await touchstone('replay', history)).toMatchObject({ code: 2, err: expect.stringContaining('Pass --node') });
  expect(await touchstone('replay', history, '--node', buggy)).toMatchObject({
    code: 1,
    out: expect.stringContaining('The violation is reproduced'),
  });
  expect(await touchstone('replay', history, '--node', fixed)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/the replay diverged.*The violation is gone/s),
  });
});

const SCENARIO = 'mutex-ledger/reference-original-example';

testWithPython('a node that cannot be simulated ends conform, and is reported once', async () => {
  const node = writeNode(
    'thread',
    `
    def is_first_in_queue(self):
        import threading
        threading.Thread(target=print).start()`,
  );
  const flags = ['--sim', '--node', node, '--jobs', '2', '--simulator', 'portable'];
  const { code, out, err } = await touchstone('conform', 'mutex-ledger', ...flags);
  expect([code, `${out}${err}`.match(/thread\.py:7/g)]).toEqual([2, ['thread.py:7']]);
});

testWithPython('a node that is not deterministic is reported with the first differing event', async () => {
  const node = writeNode(
    'leaky',
    `
    def reply(self, src, request, **body):
        super().reply(src, request, **body, address=id(self))`,
  );
  const { code, out } = await touchstone('explore', SCENARIO, '--node', node, '--first-seed', '1');
  expect(out).toMatch(/n\d is not deterministic: two runs of seed 1 differ at event #\d+\.\n {2}first run .*"address"/);
  expect([code, out]).toEqual([4, expect.stringContaining('id() or hash()')]);
});

test('replay does not run the command in a history', async () => {
  const marker = join(folder, 'marker');
  const run = await touchstone('run', SCENARIO, '--node', `touch ${marker}`, '--json');
  rmSync(marker);
  const { out } = await touchstone('replay', JSON.parse(run.out).runs[0].history);
  expect([existsSync(marker), out]).toEqual([false, expect.stringContaining('Pass --node')]);
});
