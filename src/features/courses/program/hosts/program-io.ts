import { createBoundedLog } from '../../../../hosts/process/bounded-log.js';
import { createLogWindow, quoteLogTail } from '../../../../hosts/process/log-tail.js';
import { maskSecrets } from '../../../../support/secrets/redact.js';
import { createPlaceholderWriter } from '../../../../support/secrets/secret-placeholders.js';
import { decodeLossily } from '../../../../support/text/plain-text.js';
import { MAX_PROGRAM_OUTPUT, type ProgramEnd } from '../program-host.js';
import type { WholeProgram } from '../whole-program.js';

const INPUT_PLACEHOLDER = '{input}';

/** The name of the checked output in a run's folder. */
export const PROGRAM_OUTPUT_FILE = 'output.txt';

/** Returns the text to save in a run's folder. The checked output gets placeholders, which keep its verdict. */
export function maskUnlessChecked(file: string, text: string): string {
  return file === PROGRAM_OUTPUT_FILE ? createPlaceholderWriter().maskText(text) : maskSecrets(text);
}

/** Returns the program's arguments, and the file that must be its stdin. */
export function placeInput({ command }: WholeProgram, path: string): { argv: string[]; stdin: string } {
  const isNamed = command.some((word) => word.includes(INPUT_PLACEHOLDER));
  return {
    argv: command.map((word) => word.replaceAll(INPUT_PLACEHOLDER, () => path)),
    stdin: isNamed ? '/dev/null' : path,
  };
}

export interface OutputCollector {
  add(source: 'stdout' | 'stderr' | 'file', bytes: Buffer): void;
  read(): Pick<ProgramEnd, 'output' | 'tail'>;
  /** Returns the files for the run's folder. */
  listFiles(): { file: string; text: string }[];
}

/** Keeps the program's result and its last lines, in bounded memory. */
export function createOutputCollector({ output: file }: WholeProgram): OutputCollector {
  const result: Buffer[] = [];
  const beginning: Buffer[] = [];
  const log = createBoundedLog((bytes) => beginning.push(bytes));
  let size = 0;
  const end = createLogWindow();
  return {
    add(source, bytes) {
      if (source !== 'file') {
        end.append(bytes);
        log.append(Buffer.from(bytes));
      }
      if (source !== (file === undefined ? 'stdout' : 'file')) return;
      size += bytes.length;
      if (size <= MAX_PROGRAM_OUTPUT) result.push(Buffer.from(bytes));
    },
    read: () => ({
      output: size > MAX_PROGRAM_OUTPUT ? undefined : decodeLossily(Buffer.concat(result)),
      tail: quoteLogTail(end.text()),
    }),
    listFiles: () => [
      { file: PROGRAM_OUTPUT_FILE, text: Buffer.concat(result).toString() },
      { file: 'program.log', text: Buffer.concat([...beginning, log.ending()]).toString() },
    ],
  };
}
