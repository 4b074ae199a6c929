import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { useServices } from '../../../support/examples/compared-services.js';
import { probeProgram } from '../../../support/external-programs.js';
import { testStack } from './harness.js';

testStack({
  name: 'php-fpm',
  probes: ['nginx -v', 'php-fpm8.2 -v', 'php --ri pdo_pgsql'],
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* products\.stock \(id 1\) is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* customers\.points \(id 1\) is 0 instead of 10/ },
  },
});

const BUILT_IN_SERVER = join(PACKAGE_ROOT, 'test/features/services/stacks/testdata/php-default/system.yaml');
const { testWith, conform } = useServices('simulated', probeProgram('PHP', '.', 'php', '--ri', 'pgsql'));

testWith(BUILT_IN_SERVER)("PHP's built-in server is simulated with its default time limit", async () => {
  expect(await conform(BUILT_IN_SERVER, '--dry-run')).toEqual([0, expect.stringContaining('INSERT visits')]);
});
