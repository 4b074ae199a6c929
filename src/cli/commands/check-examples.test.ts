import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

/** The commands of examples/transactions/README.md come to what it says. */
const README = readFileSync(join(PACKAGE_ROOT, 'examples/transactions/README.md'), 'utf8');
const COMMANDS = [...README.matchAll(/^npx touchstone (.*?) +# exit (\d)$/gm)].map(([, args, code]) => ({
  words: args!.split(' ').map((word) => (word.startsWith('examples/') ? join(PACKAGE_ROOT, word) : word)),
  code: Number(code),
}));

test('there are some', () => expect(COMMANDS.length).toBe(README.split('npx touchstone').length - 1));

test.each(COMMANDS)('touchstone $words', async ({ words: args, code }) => {
  expect((await runCli(args)).code).toBe(code);
});
