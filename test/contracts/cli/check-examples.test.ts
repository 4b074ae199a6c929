import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

/** Runs the commands in examples/transactions/README.md and compares their exit codes with the documented ones. */
const README = readFileSync(join(PACKAGE_ROOT, 'examples/transactions/README.md'), 'utf8');
const COMMANDS = [...README.matchAll(/^npx touchstone (.*?) +# exit (\d)$/gm)].map(([, args, code]) => ({
  args: args!.split(' ').map((arg) => (arg.startsWith('examples/') ? join(PACKAGE_ROOT, arg) : arg)),
  code: Number(code),
}));

test('every command in the README has a documented exit code', () =>
  expect(COMMANDS.length).toBe(README.split('npx touchstone').length - 1));

test.each(COMMANDS)('touchstone $args', async ({ args, code }) => {
  expect((await runCli(args)).code).toBe(code);
});
