/**
 * Reads the stack traces of Python, Java, Go, Node.js, Rust and Ruby. Histories and baselines store what `readStackTraces` returns, so
 * it must not change. exception-chains.ts extends its formats for reports.
 */

/** An exception, and the innermost frame of the program's own code. */
export interface StackTrace {
  message: string;
  file: string;
  line: string;
  function: string | undefined;
}

export interface TraceFormat {
  /** The first line, which may stand behind a prompt. Its group `message` is the exception, if it is on that line. */
  start: RegExp;
  /** The line with the exception, if that comes later. It ends the trace. */
  message?: RegExp;
  /** A line with the groups `file` and `line`. */
  frame: RegExp;
  /** Finds the function in the text of a frame, which includes the line before it. */
  function?: RegExp;
  /** Matches the frames that are not the program's own. */
  library?: RegExp;
  isInnermostLast?: boolean;
}

const JAVA: TraceFormat = {
  start: /Exception in thread "[^"]*" (?<message>.+)/,
  frame: /^\s+at \S+\((?<file>[\w$]+\.\w+):(?<line>\d+)\)/,
  function: /([A-Za-z_]\w*)(?:\$\d+)?\([^()\n]*\)$/,
  library: /at (?:java|jdk|sun)\./,
};

const PYTHON: TraceFormat = {
  start: /Traceback \(most recent call last\):$/,
  message: /^(?:[\w<>]+\.)*(?:[A-Z]\w*(?=: )|\w*(?:Error|Exception|Empty|Full|timeout|error)\b).*/,
  frame: /^\s+File "(?<file>[^"]+)", line (?<line>\d+)/,
  function: /, in (\w+)$/,
  library: /\/lib\/python\d|<frozen /,
  isInnermostLast: true,
};

const GO: TraceFormat = {
  start: /(?:^|> |http: )(?<message>panic(?:: | serving ).+)/,
  frame: /^\t(?<file>\S+\.go):(?<line>\d+)/,
  function: /\.(\w+)(?:\.func[\d.]+)?\([^()]*\)\n/,
  library: /(?:\t|\/src\/)(?:runtime|net|sync)\/|\/pkg\/mod\//,
};

const NODE: TraceFormat = {
  start: /(?:^|> |Uncaught )(?<message>\w*Error(?: \[\w+\])?: .+)/,
  frame: /^\s+at (?:.* \()?(?<file>[^\s()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
  function: /([\w$]+)(?: \[as \w+\])? \(.*$/,
  library: /node:|\/node_modules\//,
};

const RUST: TraceFormat = {
  start: /thread '[^']*' (?:\(\d+\) )?panicked at (?:'(?<message>.*)', )?\S+$/,
  message: /^.+/,
  frame: /panicked at (?:'.*', )?(?<file>\S+?):(?<line>\d+):\d+:?$/,
};

const RUBY: TraceFormat = {
  start: /\.rb:\d+:in [`'][^']*': (?<message>.+ \([A-Z][\w:]*\))$/,
  frame: /(?:^|from )(?<file>\S+\.rb):(?<line>\d+):in /,
  function: /:in [`'][^'\n]*?(\w+)[?!]?'.*$/,
  library: /\/(?:lib\/ruby|gems)\//,
};

export const TRACE_FORMATS = { PYTHON, JAVA, GO, NODE, RUST, RUBY };
const FORMATS: readonly TraceFormat[] = [PYTHON, JAVA, GO, NODE, RUST];

/** Programs also log handled exceptions in the added forms, so those count only just before an exit. */
const EXIT_FORMATS: readonly TraceFormat[] = [...FORMATS, { ...JAVA, start: /^Caused by: (?<message>.+)/ }, RUBY];

export const MAY_HAVE_TRACE = /Traceback|Exception in thread|panic|Error(?: \[\w+\])?: /;
const MAX_TRACES = 200;
const MAX_TRACE_LINES = 100;
const MAX_LINE_LENGTH = 400;

export function readStackTraces(log: readonly string[], { endsInExit = false } = {}): StackTrace[] {
  const formats = endsInExit ? EXIT_FORMATS : FORMATS;
  const lines = log.map((line) => line.slice(0, MAX_LINE_LENGTH));
  const traces: StackTrace[] = [];
  for (let i = 0; i < lines.length && traces.length < MAX_TRACES; i++) {
    const format = (endsInExit || MAY_HAVE_TRACE.test(lines[i]!)) && formats.find(({ start }) => start.test(lines[i]!));
    const trace = format && readTrace(format, lines.slice(i, endsInExit ? undefined : i + MAX_TRACE_LINES));
    if (trace) traces.push(trace);
  }
  return traces;
}

/** What the runtimes of Go and C++ print before they abort. */
export const FATAL_LINE = /^fatal error: |^terminate called |^ {2}what\(\): /;
/** Frames are indented. More lines in a row that are not are ordinary output. */
const MAX_UNINDENTED_LINES = 6;

/** Returns the last of these lines, from the start of the trace in which they end. Returns none if they end in other output. */
export function findUnfinishedTrace(lines: readonly string[]): string[] {
  for (let i = lines.length - 1, unindented = 0; i >= 0 && unindented <= MAX_UNINDENTED_LINES; i--) {
    const line = lines[i]!.slice(0, MAX_LINE_LENGTH);
    if (FATAL_LINE.test(line) || EXIT_FORMATS.some(({ start }) => start.test(line))) return lines.slice(i);
    unindented = /^\s+\S/.test(line) ? 0 : unindented + 1;
  }
  return [];
}

/** Go prints the cause first. The frames below it may have words such as "error" in their names. */
export const GO_CAUSE = /^(panic|fatal error): /;
/** Go prints a function and its place on two lines. */
export const STACK_FRAME = /^\s+at |^\t\S+\.go:\d|^[\w./-]+\.[\w.(*)]+\((?:[{0.].*)?\)$/;

/** Returns the place of the last panic, and the message that Rust prints on the next line. Histories record this text. */
export function findRustPanic(log: string): string | undefined {
  return [...log.matchAll(/(panicked at \S+:)\r?\n(.+)/g)].at(-1)?.slice(1).join(' ');
}

const PYTHON_FRAME = /^\s+File ".*", line \d+/;
/** A frame of Node.js or Java. */
const AT_FRAME = /^\s+at .*(?:\)|:\d+)(?: \{)?$/;
const EXCEPTION_START = /^(?:Uncaught |Caused by: )?[\w.$]*(?:Error|Exception)\b/;
/** Node.js says where an error without a listener was emitted, after the error's own frames. */
export const NODE_EMITTED_AT = /^Emitted 'error' event /;
const MAX_MESSAGE_LINES = 20;

/**
 * Returns the exception with which a log of Python, Node.js or Java ends. It goes by the layout of the trace, because a
 * library's exception may have any name.
 */
export function findFinalException(log: readonly string[]): string | undefined {
  const lines = log.map((line) => line.slice(0, MAX_LINE_LENGTH).trimEnd());
  const isText = (line: string) => /^\w/.test(line) && !NODE_EMITTED_AT.test(line);
  const last = lines.findLastIndex((line) => PYTHON_FRAME.test(line) || AT_FRAME.test(line));
  if (last < 0) return undefined;
  const after = lines.slice(last + 1).filter(isText);
  const exception = PYTHON_FRAME.test(lines[last]!)
    ? after.shift()
    : readMessageAbove(lines.slice(0, lines.slice(0, last).findLastIndex(isText) + 1));
  const hasSurvived = after.length > MAX_UNINDENTED_LINES || after.some((line) => /fatal|panic/i.test(line));
  if (exception === undefined || hasSurvived) return undefined;
  // A link repeats the exception, and adds its place.
  return after.findLast((line) => line.startsWith(exception)) ?? exception;
}

/** `lines` end with a message, which may have several lines. An earlier trace, or the caret under a line of source, precedes it. */
function readMessageAbove(lines: readonly string[]): string | undefined {
  const start = lines.findLastIndex((line) => AT_FRAME.test(line) || /^\s*\^+$/.test(line)) + 1;
  const own = lines.slice(start).slice(-MAX_MESSAGE_LINES);
  const first = own.findLast((line) => EXCEPTION_START.test(line)) ?? own.at(-1);
  const message = first?.endsWith(':') && first !== own.at(-1) ? `${first} ${own.at(-1)}` : first;
  return message?.replace(/^(?:Exception in thread "[^"]*"|Caused by:) /, '');
}

/** `lines` begin with the trace. Other threads may have printed between them. Without a frame, it is an ordinary log line. */
function readTrace(format: TraceFormat, lines: readonly string[]): StackTrace | undefined {
  const inline = format.start.exec(lines[0]!)!.groups?.message;
  const isEnd = (line: string) =>
    inline === undefined ? format.message!.test(line) : FORMATS.some(({ start }) => start.test(line));
  const end = lines.findIndex((line, i) => i > 0 && isEnd(line));
  const message = inline ?? lines[end];
  const frames = lines.slice(0, end < 0 ? undefined : end).flatMap((line, i) => (format.frame.test(line) ? i : []));
  if (message === undefined || frames.length === 0) return undefined;
  if (format.isInnermostLast) frames.reverse();
  const top = frames.find((i) => !format.library?.test(lines[i]!)) ?? frames[0]!;
  const { file, line } = format.frame.exec(lines[top]!)!.groups!;
  const name = format.function?.exec(`${lines[top - 1]}\n${lines[top]}`)?.[1];
  return { message: message.trim(), file: file!, line: line!, function: name };
}
