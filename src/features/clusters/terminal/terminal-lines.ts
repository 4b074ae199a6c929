import { StringDecoder } from 'node:string_decoder';

/** A line of a terminal's output, without escape sequences. */
export interface TerminalLine {
  text: string;
  /** The position of its first character in all of the output. A line break counts as one. */
  start: number;
  /** Ascending offsets in `text`. What stands before each may be a prompt, behind which the program went on printing. */
  promptEnds: number[];
}

export interface LineSplitter {
  /** Returns the lines that these bytes complete. */
  add(bytes: Buffer): TerminalLine[];
  unfinished(): TerminalLine;
  /** Notes that a line has been typed, and returns the current position. */
  markTyping(): number;
}

/** The rest of a longer line is dropped. */
const MAX_TERMINAL_LINE = 4096;
const MAX_PROMPTS = 16;
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it removes.
const ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()].|[=>78c])/g;
const PROMPT_END = /[>:$#?\])] *$/;
const COMMON_PROMPTS = ['>>> ', '>> ', '> ', '$ '];

export function createLineSplitter(): LineSplitter {
  const decoder = new StringDecoder();
  /** A prompt and the next line may arrive together, so earlier prompts are remembered. */
  let prompts: string[] = [];
  let text = '';
  let start = 0;
  let marks: number[] = [];
  let followsReturn = false;

  function unfinished(): TerminalLine {
    const ends = new Set([0, ...marks]);
    for (const end of ends) {
      const prompt = [...prompts, ...COMMON_PROMPTS].find((one) => text.startsWith(one, end));
      if (prompt !== undefined && ends.size <= MAX_PROMPTS) ends.add(end + prompt.length);
    }
    return { text, start, promptEnds: [...ends].slice(1).sort((a, b) => a - b) };
  }

  function mark(): void {
    marks = [...marks, text.length].slice(-MAX_PROMPTS);
  }

  function notePrompt(): void {
    const prompt = text.slice(unfinished().promptEnds.at(-1));
    if (!PROMPT_END.test(prompt)) return;
    prompts = [prompt, ...prompts].slice(0, MAX_PROMPTS);
    mark();
  }

  return {
    unfinished,
    add(bytes) {
      const lines: TerminalLine[] = [];
      for (const part of decoder.write(bytes).split(/([\r\n])/)) {
        if (part !== '\r' && part !== '\n') {
          text = (text + part).replace(ESCAPES, '').slice(0, MAX_TERMINAL_LINE);
          continue;
        }
        if (text !== '' || (part === '\n' && !followsReturn)) {
          lines.push(unfinished());
          followsReturn = part === '\r';
          [text, start, marks] = ['', start + text.length + 1, []];
        } else followsReturn &&= part === '\r';
      }
      notePrompt();
      return lines;
    },
    markTyping() {
      mark();
      return start + text.length;
    },
  };
}

/** Returns the texts that a pattern is tried on: the line from `offset` on, and what follows each later prompt. */
export function listLineTexts({ text, promptEnds }: TerminalLine, offset = 0): string[] {
  const texts = [offset, ...promptEnds.filter((end) => end > offset && end < text.length)].map((at) => text.slice(at));
  return [...new Set(texts.flatMap((one) => [one, one.trimEnd()]))];
}
