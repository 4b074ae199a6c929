/**
 * Finds the place in the application at which a logged exception arose. A library mostly wraps the error of its driver, so a log has a
 * *chain* of traces. The root cause has the best message, but often only frames of the library. The place is therefore the innermost
 * frame of the application in the root cause, or else in the nearest exception that wraps it.
 *
 * The formats extend those of stack-traces.ts by what frameworks print for an exception that they have handled. They decide only what
 * a report quotes and which place a history records, and never a verdict.
 */
import { basename } from 'node:path';
import { TRACE_FORMATS, type TraceFormat } from './stack-traces.js';

/** One exception of a chain. */
export interface ChainedException {
  message: string;
  /** The index of its first line, for ordering. */
  index: number;
  /** The innermost first. */
  frames: { file: string; line: string; isOwn: boolean }[];
}

interface LoggedFormat extends TraceFormat {
  /** Matches the first line, with the few lines before it, of a trace that is the cause of the previous one. */
  cause?: RegExp;
  /** Like `cause`, for a trace that wraps the previous one. */
  wrapper?: RegExp;
  /** Matches frames that are certainly the application's. If a trace has any, its other frames are not. */
  own?: RegExp;
  /** The frames up to its last match belong to the code that has caught the exception. */
  unwinding?: RegExp;
  /** Matches the line from which the trace is about other threads. */
  end?: RegExp;
}

const { PYTHON, JAVA, GO, NODE, RUST, RUBY } = TRACE_FORMATS;

const JAVA_LIBRARIES = [
  'javax?|jakarta|jdk|sun|kotlinx?|scala|reactor|okhttp3|redis\\.clients|feign',
  'com\\.(?:sun|zaxxer|mysql|fasterxml|google|rabbitmq|baomidou)',
  'io\\.(?:netty|lettuce|undertow|vertx|quarkus|smallrye|micronaut|micrometer|javalin|ktor|grpc|r2dbc|nats)',
  'org\\.(?:springframework|hibernate|apache|postgresql|mariadb|eclipse|jboss|glassfish|mybatis|jooq|jdbi|redisson|aspectj)',
];
/** Go's standard library. Applications have folders such as `src/database` and `src/internal` too. */
const GO_PACKAGES =
  'runtime|net|sync|database/sql|reflect|encoding|internal/(?:runtime|sync|poll)|strconv|strings|slices|context|io|os|time|math';

const GO_LOGGED: LoggedFormat = {
  ...GO,
  library: new RegExp(String.raw`(?:^\t?|/src/)(?:${GO_PACKAGES})/|/pkg/mod/|/vendor/|@v\d`),
  unwinding: /runtime\/panic\.go:/,
  end: /^created by |^goroutine \d+ \[(?!running)/,
};

const RUBY_LOGGED: LoggedFormat = {
  ...RUBY,
  frame: /(?:^|\s)(?<file>\S+\.(?:rb|ru|erb)):(?<line>\d+):in /,
  // Rails writes a gem's frame as `activerecord (7.1.3) lib/...`.
  library: /\/(?:lib\/ruby|gems|rubygems-integration)\/|\S \(\d[\w.-]*\) \S+:\d+:in |<internal:/,
};
const RUBY_CLASS = String.raw`[A-Z]\w*(?:(?:::\w+)+|Error|Exception)`;

const PHP: LoggedFormat = {
  start:
    /(?:Uncaught |^Next |\] |^)(?<message>(?:\w*(?:Exception|Error|_exception)|\w+\\[\w\\]+): .+?)(?: in \S+\.php:\d+)?$/,
  frame: /(?:^#\d+ | in | at )(?<file>\S+\.php)[(:](?<line>\d+)\)?(?::.*)?$/,
  library: /\/vendor\/|\/usr\/share\/php\/|phar:\/\//,
  wrapper: /\nNext .*$/,
  cause: /\n\[previous exception\].*$/,
};

const LOGGED_FORMATS: readonly LoggedFormat[] = [
  {
    ...PYTHON,
    // The class may have any name, and no message.
    message: new RegExp(`${PYTHON.message!.source}|^(?:[a-z_]\\w*\\.)+[A-Z][\\w.]*$`),
    library: /\/lib(?:64)?\/python\d|\/(?:site|dist)-packages\/|File "<|\/bin\/[\w-]+"/,
    wrapper: /the direct cause of the following exception|another exception occurred/,
    // The first member of an exception group.
    cause: /- 1 -+\n.*$/,
  },
  {
    ...JAVA,
    start: /(?:^|^Caused by: |Exception in thread "[^"]*" )(?<message>(?:[a-z]\w*\.)+[A-Z][\w$]*(?:: .*)?)$/,
    library: new RegExp(String.raw`at (?:\S*/)?(?:${JAVA_LIBRARIES.join('|')})\.`),
    // Logback names the origin of each class.
    own: /\[(?:classes!?|main|!)\/:/,
    cause: /\nCaused by: .*$/,
  },
  GO_LOGGED,
  // Gin
  {
    ...GO_LOGGED,
    start: /panic recovered:$/,
    message: /^.+(?=\n\S+\.go:\d+ \(0x)/,
    frame: /^(?<file>\S+\.go):(?<line>\d+) /,
  },
  {
    ...NODE,
    start:
      /(?:^|^\s+(?:\[cause\]|cause|parent|original|driverError): |\s(?=\w+(?: \[\w+\])?:))(?<message>(?:\w*(?:Error|Exception)|error)(?: \[\w+\])?(?::.*)?)$/,
    frame: /^\s+at (?:.* \(|async )?(?<file>[^\s()]+):(?<line>\d+):\d+\)?(?: \{|,)?$/,
    // Prisma generates its client into the application's folder.
    library: /node:|\/node_modules\/|\/runtime\/(?:library|client)\.js/,
    cause: /\n +(?:\[cause\]|cause|parent|original|driverError): .*$/,
  },
  RUST,
  { ...RUBY_LOGGED, cause: /\tfrom .*\n.*$/ },
  // Rails, Rack, Sinatra and Sidekiq
  {
    ...RUBY_LOGGED,
    start: new RegExp(String.raw`(?:^|\] |\d - |(?:WARN|ERROR):? )(?<message>${RUBY_CLASS}(?: \(| - |: ).*?):?$`),
  },
  // Laravel and other users of Monolog
  { ...PHP, start: /\[object\] \((?<message>[\w\\]+\(code: .+?)(?: at \S+\.php:\d+\))?$/ },
  PHP,
];

const MAX_LINE_LENGTH = 2000;
/** A framework's trace has hundreds of lines. */
const MAX_TRACE_LINES = 600;
/** A message may have several lines. An error that no frame follows by then is an ordinary line of the log. */
const MAX_LINES_BEFORE_FRAME = 25;
const MAX_LINES_BETWEEN_FRAMES = 8;
/** So many lines, ending with a trace's first, may say how it relates to the previous trace. */
const HEADING_LINES = 4;

/** Returns the chains in the order of the log. Each begins with its root cause. */
export function readExceptionChains(log: readonly string[]): ChainedException[][] {
  const lines = log.flatMap(unwrapLogLine).map((line) => line.slice(0, MAX_LINE_LENGTH).trimEnd());
  const chains: ChainedException[][] = [];
  for (let i = 0; i < lines.length; i++)
    for (const format of LOGGED_FORMATS) {
      const exception = format.start.test(lines[i]) ? readException(format, lines, i) : undefined;
      if (exception === undefined) continue;
      const heading = lines.slice(Math.max(0, i + 1 - HEADING_LINES), i + 1).join('\n');
      const chain = chains.at(-1);
      if (chain && format.cause?.test(heading)) chain.unshift(exception);
      else if (chain && format.wrapper?.test(heading)) chain.push(exception);
      else chains.push([exception]);
      break;
    }
  return chains;
}

/** Returns a place such as `app.py:6`. It is that of a library only if no frame is the application's. */
export function placeException(chain: readonly ChainedException[]): { place: string; isOwn: boolean } {
  const frames = chain.flatMap((exception) => exception.frames);
  const { file, line, isOwn } = frames.find((frame) => frame.isOwn) ?? frames[0];
  return { place: `${basename(file)}:${line}`, isOwn };
}

/** A log in JSON has a whole trace in one string. Python draws a border beside the traces of an exception group. */
function unwrapLogLine(line: string): string[] {
  if (!line.startsWith('{') || !line.includes('\\n')) return [line.replace(/^ +[|+] /, '')];
  return (line.match(/"(?:[^"\\]|\\.)*"/g) ?? []).flatMap((literal) => {
    try {
      return literal.includes('\\n') ? (JSON.parse(literal) as string).split('\n') : [];
    } catch {
      return [];
    }
  });
}

/** The trace begins at `index`. Returns undefined if no frame follows. */
function readException(format: LoggedFormat, log: readonly string[], index: number): ChainedException | undefined {
  let message = format.start.exec(log[index])!.groups?.message;
  const endsAtMessage = message === undefined && format.isInnermostLast;
  const texts: string[] = [];
  let lastMessageLine = '';
  let giveUpAt = index + MAX_LINES_BEFORE_FRAME;
  for (let i = index; i < Math.min(log.length, giveUpAt, index + MAX_TRACE_LINES); i++) {
    const line = log[i];
    if (i > index && (format.start.test(line) || format.end?.test(line))) break;
    if (format.frame.test(line)) {
      texts.push(line);
      giveUpAt = i + (endsAtMessage ? MAX_LINES_BEFORE_FRAME : MAX_LINES_BETWEEN_FRAMES);
    } else if (i > index && message === undefined) {
      message = (format.message?.exec(line) ?? format.message?.exec(`${line}\n${log[i + 1]}`))?.[0];
      if (message !== undefined && endsAtMessage) break;
    } else if (i > index && texts.length === 0 && line !== '') lastMessageLine = line;
  }
  // Prisma quotes the source first, and gives the reason last.
  if (message?.endsWith(':')) message = `${message} ${lastMessageLine}`;
  if (format.isInnermostLast) texts.reverse();
  const raising = texts.slice(texts.findLastIndex((text) => format.unwinding?.test(text)) + 1);
  if (message === undefined || raising.length === 0) return undefined;
  const hasCertainFrame = raising.some((text) => format.own?.test(text));
  const frames = raising.map((text) => {
    const { file, line } = format.frame.exec(text)!.groups!;
    return { file, line, isOwn: hasCertainFrame ? format.own!.test(text) : !format.library?.test(text) };
  });
  return { message: message.trim(), index, frames };
}
