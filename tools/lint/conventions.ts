/** A construct that is forbidden in some files, and what to use instead. */
export interface Ban {
  files: RegExp;
  words: RegExp;
  instead: string;
}

/** Code that must give the same result for the same seed. It may not use real time, global randomness or promises. */
const DETERMINISTIC =
  /^(checkers|src\/(system-api|systems|assignments|catalog|clients|reshard|node-api|faults|network|run\/drivers))\//;

/**
 * Code that interprets a scenario's data. A worker accepts that data from a queue, so this code may not touch files,
 * processes or the network. The exceptions read a path from the command line, or a shipped file by a validated name.
 */
export const SCENARIO_INTERPRETERS =
  /^(?!src\/(scenario\/(system-file\/|source-file\.)|systems\/(mutant|spec-file)\.))(checkers|src\/(scenario|system-api|systems|assignments|catalog|clients|reshard|node-api|faults|network|run\/(drivers|runner|resharding)))\//;

/**
 * Code that handles Touchstone's own messages, and may not inspect their text. The facts that a history records only as
 * text are read in src/history/recorded-why.ts.
 */
const WRITES_OWN_MESSAGES = /^(checkers|src\/(report|explore|app|api|cli|run|hosts\/sim))\//;

export const BANS: readonly Ban[] = [
  { files: DETERMINISTIC, words: /\bDate\b|\bperformance\b|\bhrtime\b/, instead: "the context's now()" },
  {
    files: DETERMINISTIC,
    words: /\bMath\s*\.\s*random\b|\brandomBytes\b|\brandomUUID\b|\brandomInt\b|\bgetRandomValues\b|\bnanoid\b/,
    instead: "the context's random(), or a stream from src/node-api/random.ts",
  },
  {
    files: DETERMINISTIC,
    words: /\bset(Timeout|Interval|Immediate)\b|\bqueueMicrotask\b|\bnextTick\b|\bPromise\b|\basync\b|\bawait\b/,
    instead: "the context's after(); handlers and checkers are synchronous",
  },
  { files: DETERMINISTIC, words: /\blocaleCompare\b|\bIntl\b|\btoLocale\w+\b/, instead: 'comparison by code units' },
  {
    files: DETERMINISTIC,
    words: /\bMath\s*\.\s*(?!(abs|ceil|clz32|floor|imul|max|min|round|sign|sqrt|trunc|fround|LN2|PI)\b)\w+/,
    instead: 'exact arithmetic: these functions may differ from one machine to the next',
  },
  {
    // The exceptions define a system, or offer Maelstrom's workloads by name.
    files: /^(?!src\/(history\/traits\.|scenario\/system-file\/|cli\/maelstrom\/))(src|checkers)\//,
    words: /\bspec\s*\??\.\s*(maelstrom|open)\b/,
    instead: 'a named trait from traitsOf(spec)',
  },
  {
    files: WRITES_OWN_MESSAGES,
    words:
      /\b(summary|because|why|warning|remark|remedy|sentence|reason|message|problem)[!?]?\.(includes|startsWith|endsWith|match|search|split)\(|\.(test|exec)\([\w.]*\b(summary|because|why|warning|remark|remedy|sentence|reason|message|problem)\b/,
    instead: 'a field or a code that carries the fact',
  },
  { files: /\.ts$/, words: /\bconsole\s*\.\s*(debug|trace)\b|\bdebugger\b/, instead: 'nothing' },
  {
    files:
      /^(?!src\/cli\/|src\/hosts\/process\/|src\/outside\/cluster\/adapter-main\.|src\/run\/child\.|src\/app\/run\/run-worker\.|src\/support\/user-code-guards\.|links\/|bench\/|test\/campaigns\/).*\.ts$/,
    words: /\bprocess\s*\.\s*exit\b/,
    instead: 'an error',
  },
  { files: /\.ts$/, words: /\bclass\s+(?!\w+\s+extends\s+\w*Error\b)\w+/, instead: 'functions and records' },
  { files: /\.ts$/, words: /\bexport\s*\*/, instead: 'a direct import from the defining file' },
];

/** The files that may import each package. Keeping a dependency in one place makes it easy to replace. */
export const PACKAGES: Readonly<Record<string, RegExp>> = {
  '@babel': /^test\/campaigns\/checker-mutation\//,
  acorn: /^links\/node\/module-body\.ts$/,
  ajv: /^(checkers\/|src\/(support\/schema-fast-path\.|history\/io\/|scenario\/|systems\/|assignments\/))/,
  commander: /^(src\/cli|bench|test\/campaigns|tools\/docs)\//,
  '@jest': /^tools\/jest\//,
  'jest-circus': /^tools\/jest\//,
  esbuild: /^(test\/campaigns\/checker-mutation|tools)\//,
  expect: /^test\/campaigns\/checker-mutation\//,
  'hdr-histogram-js': /^src\/report\/benchmark\/tally\.ts$/,
  'js-yaml': /^src\/scenario\//,
  nanoid: /^src\/(run|nats)\//,
  tinyglobby: /^src\/((app|distributed)\/|cli\/database-starter|outside\/cluster\/requirements)/,
  'playwright-core': /^bench\//,
  nats: /^src\/(nats\/client\.ts$|distributed\/queue\/)/,
};

/** The only entries allowed at the top level of the repository. */
export const TOP_LEVEL = [
  '.ci',
  '.gitignore',
  'CONTRIBUTING.md',
  'LICENSE',
  'README.md',
  'bench',
  'biome.json',
  'checkers',
  'docs',
  'examples',
  'jest.config.ts',
  'links',
  'package-lock.json',
  'package.json',
  'scenarios',
  'specs',
  'src',
  'test',
  'tools',
  'tsconfig.json',
  'tsconfig.page.json',
  'tsconfig.test.json',
];
