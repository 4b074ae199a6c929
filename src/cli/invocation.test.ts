import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { detectInvocation } from './invocation.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'called-as-')));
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

test('in a clone', () => {
  expect(detectInvocation(PACKAGE_ROOT, '', entry)).toEqual(['npx', 'touchstone']);
  expect(detectInvocation(join(PACKAGE_ROOT, 'src', 'cli'), '', entry)).toEqual(['npx', 'touchstone']);
});

test('in a project that installed it', () =>
  expect(detectInvocation(join(root, 'project', 'deep'), '', entry)).toEqual(['npx', 'touchstone']));

test('where the PATH has it', () =>
  expect(detectInvocation(root, `/nowhere:${join(root, 'bin')}`, entry)).toEqual(['touchstone']));

test('elsewhere, also where the PATH has another program of that name', () => {
  expect(detectInvocation(root, join(root, 'other'), entry)).toEqual(['node', 'opt/main.js']);
  expect(detectInvocation(join(root, 'other'), undefined, entry)).toEqual(['node', entry]);
});
