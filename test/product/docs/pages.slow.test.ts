import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { globSync } from 'tinyglobby';
import { splitCommand } from '../../../src/app/split-command.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { pipedInput, runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { commandsOf, isSetUp } from '../../support/docs/commands.js';
import { checkoutShell, createPageFolder, expectResult } from '../../support/docs/page-runner.js';
import { MANUAL_PAGES, TUTORIAL } from '../../support/docs/pages.js';
import { isCampaignCommand, shortenCommand } from '../../support/docs/shorter-commands.js';
import { UPDATE_GOLDEN } from '../../support/golden.js';

/**
 * These tests run the documentation. Each line of an `sh` block must exit with the code given after `# exit` (default
 * 0), and a `text` block that follows must equal the last command's output. UPDATE_GOLDEN=1 rewrites those blocks.
 */

let home: string;

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'pages-'));
});
afterAll(() => {
  discardPooledProcesses();
  rmSync(home, { recursive: true });
});

describe.each(MANUAL_PAGES.filter((page) => page !== TUTORIAL))('%s', (page) => {
  const text = readRepositoryFile(page);
  const blocks = parseCodeBlocks(text);
  const commands = commandsOf(blocks).filter((command) => !isSetUp(command) && !isCampaignCommand(page, command));
  let folder: string;
  beforeAll(() => {
    folder = createPageFolder(home, page);
  });

  if (commands.length > 0)
    test.each(commands)('$line', async (command) => {
      const { line, shown } = command;
      const done = await runLine(shortenCommand(page, command).line, folder);
      expectResult(command, done);
      // These two flags print a summary to standard error, and slow benchmarks and shrinking print their progress there.
      if (!/ (--input|--certificate|bench|--shrink|explore [\w-]+)( |$)/.test(line)) expect(done.err).toBe('');
      if (done.out.startsWith('FAIL') && /touchstone (run|check|explore) (?!.*--verbose)/.test(line))
        expect(done.out.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
      if (shown === undefined) return;
      // The page shows paths as they are printed in a checkout.
      const out = done.out.replaceAll(`${relative(folder, PACKAGE_ROOT)}/`, '');
      if (UPDATE_GOLDEN) replaceInPage(page, shown, out);
      else expect(out).toBe(shown);
    });

  if (page === 'docs/concepts.md')
    test('npm start prints the documented output, except for numbers and run IDs', async () => {
      const { scripts } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as {
        scripts: { start: string };
      };
      const { code, out } = await checkoutShell(`${scripts.start} --out ${folder}/runs`, PACKAGE_ROOT);
      expect(code).toBe(0);
      expect(masked(out.replaceAll(`${folder}/`, ''))).toBe(masked(blocks.find(({ info }) => info === 'text')!.text));
    });
});

/** Runs a command line in `folder`. Touchstone runs in this process, because starting one takes longer than most commands. */
async function runLine(line: string, folder: string): Promise<{ code: number; out: string; err: string }> {
  const [, input = '', words, file] = /^(?:printf '([^']*)' \| )?npx touchstone (.*?)(?: > (\S+))?$/.exec(line) ?? [];
  if (words === undefined) return checkoutShell(line, folder);
  const before = process.cwd();
  process.chdir(folder);
  try {
    const args = splitCommand(words).flatMap((word) => (word.includes('*') ? globSync(word) : word));
    const done = await runCli(args, pipedInput(input.replaceAll('\\n', '\n')));
    if (file === undefined) return done;
    writeFileSync(file, done.out);
    return { ...done, out: '' };
  } finally {
    process.chdir(before);
  }
}

/** Masks what differs between runs: numbers, time units and run IDs. */
function masked(text: string): string {
  return text
    .replace(/-[a-z0-9]{12}(?=\/)/g, '-RUN')
    .replace(/\d[\d,.]*( (ns|µs|ms|s)\b)?/g, 'N')
    .replace(/ +N/g, ' N')
    .trim();
}

function replaceInPage(page: string, before: string, after: string): void {
  writeFileSync(
    join(PACKAGE_ROOT, page),
    readRepositoryFile(page).replace(`\n${before}\`\`\``, () => `\n${after}\`\`\``),
  );
}
