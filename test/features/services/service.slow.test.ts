import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useServices } from '../../support/examples/compared-services.js';
import { copyTemplate } from '../../support/examples/copy-example.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

// The template nats-service. templates/ installs the template http-service.

skipConfirmations();
const { out, testWith } = useServices('simulated');
const BOOKINGS = join(PACKAGE_ROOT, 'examples/bookings/system.yaml');

const BUGS = ['NOTIFY_CONCURRENTLY', 'CACHE_BALANCES', 'LOCK_WITHOUT_REVISION'];

async function runExample(...bugs: string[]) {
  const failures = join(copyTemplate(out, 'nats-service', ...bugs), 'failures');
  const { code, out: json } = await runCli(['run', failures, '--sim', '--json', '--out', out]);
  const checks: { checker: string; violations: unknown[] }[] = JSON.parse(json).runs[0].checks;
  return { code, failed: checks.filter(({ violations }) => violations.length > 0).map(({ checker }) => checker) };
}

testWith(BOOKINGS)('the example of the template nats-service passes', async () => {
  expect(await runExample()).toEqual({ code: 0, failed: [] });
});

testWith(BOOKINGS)(`that example finds ${BUGS.join(', ')}`, async () => {
  const failed = expect.arrayContaining(['causal-order', 'read-your-writes', 'mutual-exclusion']);
  expect(await runExample(...BUGS)).toEqual({ code: 1, failed });
});
