import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { detectInvocation } from './invocation.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'invocation-')));
const entry = join(root, 'opt', 'main.js');

beforeAll(() => {
  for (const folder of ['opt', 'bin', 'other', 'project/node_modules/.bin', 'project/deep'])
    mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(entry, '');
  chmodSync(entry, 0o755);
  symlinkSync(entry, join(root, 'bin', 'touchstone'));
  writeFileSync(join(root, 'other', 'touchstone'), '', { mode: 0o755 });
  writeFileSync(join(root, 'project', 'node_modules', '.bin', 'touchstone'), '');
});
afterAll(() => rmSync(root, { recursive: true }));

test('uses npx in a clone', () => {
  expect(detectInvocation(PACKAGE_ROOT, '', entry)).toEqual(['npx', 'touchstone']);
  expect(detectInvocation(join(PACKAGE_ROOT, 'src', 'cli'), '', entry)).toEqual(['npx', 'touchstone']);
});

test('uses npx in a project that installed the package', () =>
  expect(detectInvocation(join(root, 'project', 'deep'), '', entry)).toEqual(['npx', 'touchstone']));

test('uses the bare command if it is on the PATH', () =>
  expect(detectInvocation(root, `/nowhere:${join(root, 'bin')}`, entry)).toEqual(['touchstone']));

test('uses node and the entry file otherwise, even if another program on the PATH has the same name', () => {
  expect(detectInvocation(root, join(root, 'other'), entry)).toEqual(['node', 'opt/main.js']);
  expect(detectInvocation(join(root, 'other'), undefined, entry)).toEqual(['node', entry]);
});
