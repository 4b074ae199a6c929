import { join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { describeInstalledExamples } from './installed-examples.js';

// test/product/tarball.slow.test.ts covers the hint itself, which needs another working directory.
test('gives no hint for an example that exists here, or that the package lacks too', () => {
  const args = ['examples/link.mjs', 'node examples/none.mjs', join(PACKAGE_ROOT, 'examples/link.mjs')];
  expect(describeInstalledExamples(args)).toEqual([]);
});
