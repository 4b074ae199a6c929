import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { splitCommand } from '../../../src/app/split-command.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { type CodeBlock, parseCodeBlocks } from '../../support/docs/code-blocks.js';

/** The README and the pages in docs/ do what they say: their commands run, and print what the page shows. */
const PAGES = ['README.md', ...readdirSync(join(PACKAGE_ROOT, 'docs')).flatMap((file) => markdownIn('docs', file))];

function markdownIn(folder: string, file: string): string[] {
  return file.endsWith('.md') ? [`${folder}/${file}`] : [];
}

/** A line that is to be typed, how it ends, and what it prints where the page shows that. */
interface Command {
  line: string;
  code: number;
  shown?: string;
}

const isSetUp = ({ line }: Command) => line.startsWith('npm ci');

function commandsOf(blocks: readonly CodeBlock[]): Command[] {
  const commands: Command[] = [];
  for (const { info, text } of blocks) {
    if (info === 'sh') {
      for (const line of text.trim().split('\n')) {
        const [typed, code = '0'] = line.split(' # exit ');
        commands.push({ line: typed!, code: Number(code) });
      }
    }
    const last = commands.at(-1);
    if (info === 'text' && last !== undefined && !isSetUp(last)) last.shown = text;
  }
  return commands;
}

let home: string;

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'pages-'));
});
afterAll(() => rmSync(home, { recursive: true }));

/** Each page is tried by itself, in a folder that has what a checkout has. */
function checkoutFor(page: string, blocks: readonly CodeBlock[]): string {
  const folder = join(home, page.replace('/', '-'));
  mkdirSync(folder);
  for (const part of ['specs', 'scenarios', 'examples']) symlinkSync(join(PACKAGE_ROOT, part), join(folder, part));
  const scenario = blocks.find(({ info }) => info === 'yaml');
  if (scenario !== undefined) writeFileSync(join(folder, 'my-scenario.yaml'), scenario.text);
  return folder;
}

describe.each(PAGES)('%s', (page) => {
  const text = readFileSync(join(PACKAGE_ROOT, page), 'utf8');
  const blocks = parseCodeBlocks(text);
  const commands = commandsOf(blocks).filter((command) => !isSetUp(command));
  let folder: string;
  beforeAll(() => {
    folder = checkoutFor(page, blocks);
  });

  test('its links lead somewhere', () => {
    const links = [...text.matchAll(/\]\(([^)#]+)[^)]*\)/g)].map(([, link]) => link!);
    const missing = links.filter(
      (link) => !/^https?:/.test(link) && !existsSync(join(PACKAGE_ROOT, dirname(page), link)),
    );
    expect(missing).toEqual([]);
  });

  if (commands.length > 0)
    test.each(commands)('$line', async ({ line, code, shown }) => {
      const done = await typed(line, folder);
      expect(done.code).toBe(code);
      // The story of an original input, and where a certificate went, is no part of what a command prints.
      if (!/ --(input|certificate) /.test(line)) expect(done.err).toBe('');
      if (shown !== undefined) expect(done.out).toBe(shown);
    });

  if (page === 'README.md')
    test('npm start prints its transcript, but for times and what races decide', async () => {
      const { scripts } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as {
        scripts: { start: string };
      };
      const { code, out } = await shell(`${scripts.start} --out ${folder}/runs`, PACKAGE_ROOT);
      expect(code).toBe(0);
      expect(masked(out.replaceAll(`${folder}/`, ''))).toBe(masked(blocks.find(({ info }) => info === 'text')!.text));
    });
});

test('the README names every page', () => {
  const readme = readFileSync(join(PACKAGE_ROOT, 'README.md'), 'utf8');
  expect(PAGES.slice(1).filter((page) => !readme.includes(`](${page})`))).toEqual([]);
});

/** What a line does in that folder. Our own program runs in this process: to start one takes longer than most commands. */
async function typed(line: string, folder: string): Promise<{ code: number; out: string; err: string }> {
  const [, words, file] = /^npx touchstone (.*?)(?: > (\S+))?$/.exec(line) ?? [];
  if (words === undefined) return shell(line, folder);
  const before = process.cwd();
  process.chdir(folder);
  try {
    const done = await runCli(splitCommand(words));
    if (file === undefined) return done;
    writeFileSync(file, done.out);
    return { ...done, out: '' };
  } finally {
    process.chdir(before);
  }
}

function shell(command: string, cwd: string): Promise<{ code: number; out: string; err: string }> {
  return new Promise((resolve) => {
    const { TOUCHSTONE_NATS_URL: _url, ...env } = process.env;
    execFile('bash', ['-c', command], { cwd, env }, (error, out, err) => {
      resolve({ code: error === null ? 0 : Number(error.code), out, err });
    });
  });
}

/** What differs from run to run, made the same: numbers, units of time, run ids. */
function masked(text: string): string {
  return text
    .replace(/-[a-z0-9]{12}(?=\/)/g, '-RUN')
    .replace(/\d[\d,.]*( (ns|µs|ms|s)\b)?/g, 'N')
    .replace(/ +N/g, ' N')
    .trim();
}
