import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listListeningSockets, listTakenPorts } from '../members/listening-ports.js';
import { watchConnections } from './stray-connections.js';

const MAC_OUTPUT = {
  ps: '    1     0\n  500     1\n  501   500',
  netstat: 'tcp4  0  0  127.0.0.1.5001  *.*  LISTEN\ntcp4  0  0  192.0.2.1.5002  *.*  LISTEN',
  lsof: 'p501\nf20\nn*:5002\nf21\nn[::1]:60000->[::1]:5001\nf22\nn192.0.2.1:60001->192.0.2.2:5002',
};
const folder = mkdtempSync(join(tmpdir(), 'mac-'));
const { platform } = process;
const { PATH } = process.env;

beforeAll(() => {
  for (const [name, text] of Object.entries(MAC_OUTPUT))
    writeFileSync(join(folder, name), `#!/bin/sh\necho "$*" >>"$0.calls"\necho '${text}'`, { mode: 0o755 });
  process.env.PATH = folder;
  Object.defineProperty(process, 'platform', { value: 'darwin' });
});
afterAll(() => {
  process.env.PATH = PATH;
  Object.defineProperty(process, 'platform', { value: platform });
  rmSync(folder, { recursive: true });
});

test("on macOS, lsof lists the connections of a member's processes only", async () => {
  const found: unknown[] = [];
  const members = [{ name: 'n1', listRoots: () => [500] }];
  await watchConnections(members, [5001, 5002], (...one) => found.push(one), AbortSignal.abort()).sample();
  expect(found).toEqual([['n1', 5001]]);
  expect(readFileSync(join(folder, 'lsof.calls'), 'utf8')).toMatch(/-a .*-p 501\n$/);
});

test('on macOS, lsof does not run while no member has a process', async () => {
  const calls = join(folder, 'lsof.calls');
  rmSync(calls, { force: true });
  await watchConnections([{ name: 'n1', listRoots: () => [] }], [5001], () => {}, AbortSignal.abort()).sample();
  expect(existsSync(calls)).toBe(false);
});

test('on macOS, members share one netstat and do not wait for it', async () => {
  expect([listListeningSockets(500), listListeningSockets(501)]).toEqual([[], []]);
  expect(await listTakenPorts()).toEqual([5001]);
  expect(readFileSync(join(folder, 'netstat.calls'), 'utf8')).toBe('-an -p tcp\n');
  expect(listListeningSockets(500, Date.now() + 1)).toEqual([]);
  expect(listListeningSockets(500)).toHaveLength(2);
  await listTakenPorts();
});
