import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installOverlay } from './toolchain.js';

const root = mkdtempSync(join(tmpdir(), 'touchstone-goroot-'));
afterAll(() => rmSync(root, { recursive: true }));

const install = (GOVERSION: string) => () =>
  installOverlay({ GOROOT: root, GOVERSION, GOCACHE: root, GOMODCACHE: '', GOFLAGS: '', GOMOD: '' });

test('an older release is refused', () => {
  expect(install('go1.26.8')).toThrow('needs Go 1.27 or later, but this is go1.26.8');
});

test('a standard library that an edit does not fit is refused', () => {
  expect(install('go1.99.0')).toThrow('go1.99.0 to the simulator: runtime/chan.go is missing');
  mkdirSync(join(root, 'src/runtime'), { recursive: true });
  writeFileSync(join(root, 'src/runtime/chan.go'), 'package runtime\n\nfunc chansend(c *hchan) bool {\n}\n');
  expect(install('go1.99.0')).toThrow(/runtime\/chan\.go has no match for .*chanrecv1.*GOTOOLCHAIN=/s);
});
