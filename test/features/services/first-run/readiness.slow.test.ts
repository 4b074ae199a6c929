import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PASSED_WITH_RESTORES, useServices } from '../../../support/examples/compared-services.js';

// A service that answers 503 after each start gets the verdict that it would get without that.

const locate = (name: string) => join(PACKAGE_ROOT, `test/features/services/first-run/testdata/gateway/${name}.yaml`);
const { testCases, testWith, touchstone } = useServices('simulated');

testCases([
  // Without a restore, the repeated request would get a 409.
  [locate('system'), 'mode=late-reply', 'lend + lend', 0, PASSED_WITH_RESTORES],
]);

testWith(locate('system'))('steps wait for the URL under "ready", at the start and after a crash', async () => {
  expect(await touchstone('run', locate('restart'))).toEqual([0, expect.stringContaining('2 took effect')]);
});
