import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { type CodeBlock, parseCodeBlocks } from './code-blocks.js';

/** A command line, its expected exit code, and its expected output if the page shows it. */
export interface Command {
  line: string;
  code: number;
  shown?: string;
  /** Texts that the output must contain, ignoring differences in white space. */
  excerpts: string[];
  /** The parts of a block that omits text with `...`, and in which numbers may differ. */
  abridged: string[];
}

export const isSetUp = ({ line }: Command) => line.startsWith('npm ci');

/** The commands of such a block need more than Node.js, such as Python, a database or the native simulator. */
export const EXTERNAL_BLOCK = 'sh external';

/** Such a block installs a template, so the test of that template runs it. */
export const TEMPLATE_BLOCK = 'sh in a new project';

/** Returns the commands in the blocks of one kind. A block of text belongs to the last command before it. */
export function commandsOf(blocks: readonly CodeBlock[], kind = 'sh'): Command[] {
  const commands: Command[] = [];
  let last: Command | undefined;
  for (const { info, text } of blocks) {
    if (info === kind) {
      commands.push(...text.trim().split('\n').map(parseCommand));
      last = commands.at(-1);
    } else if (/^sh\b/.test(info)) last = undefined;
    if (last === undefined || isSetUp(last)) continue;
    if (info === 'text') last.shown = text;
    if (info === 'text excerpt') last.excerpts.push(text);
    if (info === 'text abridged') last.abridged.push(...text.split(/\.\.\.|\n/));
  }
  return commands;
}

function parseCommand(text: string): Command {
  const [line, code = '0'] = text.split(' # exit ');
  return { line, code: Number(code), excerpts: [], abridged: [] };
}

export function externalCommandsOf(page: string, kind = EXTERNAL_BLOCK): Command[] {
  return commandsOf(parseCodeBlocks(readRepositoryFile(page)), kind);
}
