import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { createPageFolder, runCommands } from '../../support/docs/page-runner.js';
import { useServices } from '../../support/examples/compared-services.js';
import { copyTemplate } from '../../support/examples/copy-example.js';

// The README's path for a service, and the bugs of the two templates. templates/ installs them, and runs them without a bug.

const { out, testWith, touchstone } = useServices('simulated');
const BOOKINGS = join(PACKAGE_ROOT, 'examples/bookings/system.yaml');

testWith(BOOKINGS)("the README's command prints the README's finding", async () => {
  await runCommands(externalCommandsOf('README.md'), createPageFolder(out, 'README.md'));
});

const TEMPLATES: [template: 'http-service' | 'nats-service', bugs: string[], findings: string[]][] = [
  ['http-service', ['IGNORE_IDEMPOTENCY_KEY'], ['order 3 was shipped 2 times']],
  [
    'http-service',
    ['SKIP_ROW_LOCK', 'SKIP_CONFIRMATION'],
    ['rules/no-item-is-oversold', 'order 3 was shipped 0 times'],
  ],
  [
    'nats-service',
    ['NOTIFY_CONCURRENTLY', 'CACHE_BALANCES', 'LOCK_WITHOUT_REVISION'],
    ['causal-order/', 'read-your-writes/', 'mutual-exclusion/'],
  ],
  ['nats-service', ['SKIP_REVISION_CHECK', 'LOSE_FEE'], ['serializability/', 'money-conservation/']],
];

for (const [template, bugs, findings] of TEMPLATES)
  testWith(BOOKINGS)(`the example of the template ${template} finds ${bugs.join(', ')}`, async () => {
    const [code, text] = await touchstone('run', join(copyTemplate(out, template, ...bugs), 'failures'), '--verbose');
    expect([code, findings.filter((finding) => text.includes(finding))]).toEqual([1, findings]);
  });
