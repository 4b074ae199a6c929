import type { CodeBlock } from './code-blocks.js';

/** A command line, its expected exit code, and its expected output if the page shows it. */
interface Command {
  line: string;
  code: number;
  shown?: string;
  /** Text that the output must contain, ignoring differences in white space. */
  excerpt?: string;
}

export const isSetUp = ({ line }: Command) => line.startsWith('npm ci');

export function commandsOf(blocks: readonly CodeBlock[]): Command[] {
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
    if (info === 'text excerpt') last!.excerpt = text;
  }
  return commands;
}
