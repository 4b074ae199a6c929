import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { createPageFolder, runCommands } from '../../support/docs/page-runner.js';
import { PASSED_WITH_RESTORES, useServices } from '../../support/examples/compared-services.js';
import { copyExample, copyTemplate, replaceInFile } from '../../support/examples/copy-example.js';

// The README's path for a service, and the two templates.

const { out, testWith, touchstone, conform } = useServices('simulated');
const BOOKINGS = join(PACKAGE_ROOT, 'examples/bookings/system.yaml');

testWith(BOOKINGS)("the README's command prints the README's finding", async () => {
  await runCommands(externalCommandsOf('README.md'), createPageFolder(out, 'README.md'));
});

testWith(BOOKINGS)('the service passes with a unique index', async () => {
  const folder = copyExample(out, 'bookings');
  replaceInFile(join(folder, 'migrate.js'), 'seat int NOT NULL', 'seat int NOT NULL UNIQUE');
  expect(await conform(join(folder, 'system.yaml'), '--only', 'compare book +')).toEqual([
    0,
    expect.stringMatching(PASSED_WITH_RESTORES),
  ]);
});

for (const [template, bug, code, text] of [
  ['http-service', 'no bug', 0, /^PASS.* 3 of 3 faults hit/],
  ['http-service', 'IGNORE_IDEMPOTENCY_KEY', 1, /^FAIL .*order 3 was shipped 2 times/],
  ['nats-service', 'no bug', 0, /^PASS 9 checks passed/],
  ['nats-service', 'NOTIFY_CONCURRENTLY', 1, /^FAIL causal-order\/.*publishes ledger\.posted/],
] as const)
  testWith(BOOKINGS)(`the example of the template ${template} exits with ${code} for ${bug}`, async () => {
    const failures = join(copyTemplate(out, template, bug), 'failures');
    expect(await touchstone('run', failures)).toEqual([code, expect.stringMatching(text)]);
  });
