/** The files in or below `paths`, without those in or below `except`. A test checks that every path exists. */
export interface FileSet {
  paths: readonly string[];
  except?: readonly string[];
}

export function isInFileSet(file: string, { paths, except = [] }: FileSet): boolean {
  const containsFile = (path: string) => file === path || file.startsWith(`${path}/`);
  return paths.some(containsFile) && !except.some(containsFile);
}

/** A construct that is forbidden in some files, and what to use instead. */
export interface Ban {
  files: FileSet;
  words: RegExp;
  instead: string;
}

const ALL_CODE = { paths: ['bench', 'checkers', 'links', 'src', 'test', 'tools'] };

/** Code that must give the same result for the same seed. It may not use real time, global randomness or promises. */
const DETERMINISTIC = {
  paths: [
    'checkers',
    'src/banks',
    'src/run/drivers',
    'src/run/clients',
    'src/system/faults',
    'src/run/relay',
    'src/hosts/node-api',
    'src/features/clusters/adapter/api',
    'src/features/clusters/banks',
    'src/features/clusters/faults',
    'src/features/clusters/supervision',
    'src/features/courses/banks',
    'src/features/courses/course',
    'src/features/courses/reader',
    'src/features/maelstrom/workloads',
    'src/features/services/compare',
    'src/features/simulators/network',
  ],
};

/**
 * Code that interprets a scenario's data. A worker accepts that data from a queue, so this code may not touch files,
 * processes or the network. The exceptions read a path from the command line, or a shipped file by a validated name.
 */
export const SCENARIO_INTERPRETERS: FileSet = {
  paths: [
    ...DETERMINISTIC.paths,
    'src/run/runner',
    'src/scenario',
    'src/features/clusters/definition/wire-patterns.ts',
    'src/features/clusters/members/section.ts',
    'src/features/clusters/outside/section.ts',
    'src/features/courses/program/section.ts',
    'src/features/search/kept/section.ts',
    'src/features/services/definition',
    'src/features/simulators/stalls/section.ts',
  ],
  except: [
    'src/scenario/source-file.ts',
    'src/scenario/system-file',
    'src/system/mutant.ts',
    'src/system/spec-file.ts',
  ],
};

/**
 * Code that handles Touchstone's own messages, and may not inspect their text. The facts that a history records only as
 * text are read in src/history/recorded-why.ts.
 */
const WRITES_OWN_MESSAGES = {
  paths: [
    'checkers',
    'src/api',
    'src/app',
    'src/cli',
    'src/conform',
    'src/features',
    'src/hosts/sim',
    'src/report',
    'src/run',
  ],
  // This code also reads the messages of servers and users' programs, or has fields for the messages of nodes.
  except: [
    'src/system/faults',
    'src/features/clusters/adapter',
    'src/features/clusters/definition',
    'src/features/clusters/members',
    'src/features/clusters/real',
    'src/features/clusters/requests',
    'src/features/workers/queue',
  ],
};

/** The code that may ask whether a system has members. */
const KNOWS_MEMBERS = ['src/features', 'src/history/member-lists.ts', 'src/history/traits.ts'];

/** `members` as a field or a variable, and a system's `cluster`. */
const MEMBERS = String.raw`(\bmembers|\b(definition|system)[!?]?\.cluster)\b`;
const PATH = String.raw`(\w+[!?]?\.)*`;

/** Matches a test for whether there are members. Reading their data, as in `spec.members?.others ?? []`, is allowed. */
export const TEST_FOR_MEMBERS = new RegExp(
  [
    String.raw`\b(hasMembers|isCluster)\b`,
    String.raw`${MEMBERS}\s*([!=]==?|&&|\|\||\?(\s|$))`,
    `!${PATH}${MEMBERS}(?![!?]?[.[(])`,
    String.raw`(\bif \(|\bBoolean\(|&& |\|\| )${PATH}${MEMBERS}\s*([);]|$)`,
  ].join('|'),
);

export const BANS: readonly Ban[] = [
  { files: DETERMINISTIC, words: /\bDate\b|\bperformance\b|\bhrtime\b/, instead: "the context's now()" },
  {
    files: DETERMINISTIC,
    words: /\bMath\s*\.\s*random\b|\brandomBytes\b|\brandomUUID\b|\brandomInt\b|\bgetRandomValues\b|\bnanoid\b/,
    instead: "the context's random(), or a stream from src/hosts/node-api/random.ts",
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
    files: {
      paths: ['checkers', 'src'],
      except: [
        'src/features/maelstrom/command',
        'src/features/clusters/definition',
        'src/scenario/system-file',
        'src/history/traits.ts',
      ],
    },
    words: /\bspec\s*\??\.\s*(maelstrom|open)\b/,
    instead: 'a named trait from traitsOf(spec)',
  },
  {
    files: { paths: ['checkers', 'src'], except: KNOWS_MEMBERS },
    words: TEST_FOR_MEMBERS,
    instead: 'a trait from src/history/traits.ts that names what the code needs, or a method of the testbed',
  },
  {
    files: WRITES_OWN_MESSAGES,
    words:
      /\b(summary|because|why|warning|remark|remedy|sentence|reason|message|problem)[!?]?\.(includes|startsWith|endsWith|match|search|split)\(|\.(test|exec)\([\w.]*\b(summary|because|why|warning|remark|remedy|sentence|reason|message|problem)\b/,
    instead: 'a field or a code that carries the fact',
  },
  { files: ALL_CODE, words: /\bconsole\s*\.\s*(debug|trace)\b|\bdebugger\b/, instead: 'nothing' },
  {
    files: {
      ...ALL_CODE,
      except: [
        'bench',
        'links',
        'src/app/run/run-worker.ts',
        'src/cli',
        'src/run/child.ts',
        'src/hosts/process',
        'src/features/clusters/adapter/adapter-main.ts',
        'src/support/user-code/user-code-guards.ts',
        'test/campaigns',
      ],
    },
    words: /\bprocess\s*\.\s*exit\b/,
    instead: 'an error',
  },
  {
    // Jest requires a class.
    files: { ...ALL_CODE, except: ['tools/jest/sequencer.ts'] },
    words: /\bclass\s+(?!\w+\s+extends\s+\w*Error\b)\w+/,
    instead: 'functions and records',
  },
  {
    // This matches `const [a, b] = [x, y];`, but not an array that is then mapped or searched.
    files: ALL_CODE,
    words: /\b(const|let) \[\w+(, \w+)+\](: [^=]+)? = \[(?!\.\.\.|.*( as |\?\? \[\];)).*\];$/,
    instead: 'one declaration for each variable',
  },
  {
    files: { ...ALL_CODE, except: ['src/api/exports.ts'] },
    words: /\bexport\s*\*/,
    instead: 'a direct import from the defining file',
  },
];

/** The files that may import each package. Keeping a dependency in one place makes it easy to replace. */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  acorn: ['src/support/user-code/function-source.ts', 'links/node/module-body.ts'],
  ajv: ['checkers', 'src/banks', 'src/scenario', 'src/history/io', 'src/support/data/schema-fast-path.ts'],
  commander: ['bench', 'src/cli', 'src/features', 'test/campaigns', 'tools/docs'],
  '@exodus': ['src/support/text/plain-text.ts', 'src/features/clusters/requests/http-body.ts'],
  '@jest': ['tools/jest'],
  'jest-circus': ['tools/jest'],
  'csv-stringify': ['src/report/ci/tables.ts'],
  'markdown-it': ['src/support/text/markdown-spans.ts'],
  shlex: ['src/app/split-command.ts'],
  tinyqueue: ['checkers', 'src/hosts/sim/event-queue.ts'],
  '@babel': ['tools/lint/code-only.ts'],
  esbuild: ['src/support/typescript/compiler-main.ts', 'test/campaigns/checker-mutants', 'tools'],
  expect: ['test/campaigns/checker-mutants'],
  'get-tsconfig': ['src/support/typescript/project.ts'],
  'hdr-histogram-js': ['src/features/bench/report/tally.ts'],
  'iced-x86': ['src/features/simulators/native/code/instructions.ts'],
  jiti: ['src/support/typescript/user-modules.ts'],
  chokidar: ['src/cli/watch/file-watcher.ts'],
  'js-yaml': [
    'src/cli/watch/watched-files.ts',
    'src/features/services/compose',
    'src/scenario',
    'bench/comparing/kinds.ts',
    'bench/searching/program.ts',
    'tools/build/shipped-scenarios.ts',
  ],
  mysql2: ['src/features/clusters/stores'],
  nanoid: ['src/run', 'src/nats'],
  tinyglobby: [
    'src/features/clusters/members/setup-problems.ts',
    'test/campaigns/checker-mutants',
    'tools/build',
    'src/app',
    'src/features/workers/job',
    'src/support/user-code/source-files.ts',
    'src/cli/starters/starter.ts',
    'src/cli/starters/pack-package.ts',
    'src/features/clusters/definition/group-schema.ts',
    'src/features/clusters/members/member-files.ts',
    'src/features/clusters/real/built-in-addresses.ts',
    'src/features/clusters/members/requirements.ts',
  ],
  'playwright-core': ['bench'],
  ioredis: ['src/features/clusters/stores'],
  pg: ['src/features/clusters/stores/postgres.ts'],
  nats: [
    'src/features/clusters/requests/nats.ts',
    'src/features/workers/queue',
    'src/features/clusters/stores/jetstream.ts',
    'src/nats/client.ts',
  ],
};

/** The only entries allowed at the top level of the repository. */
export const TOP_LEVEL = [
  '.ci',
  '.clang-format',
  '.clang-tidy',
  '.github',
  '.gitattributes',
  '.gitignore',
  '.python-version',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'LICENSE',
  'README.md',
  'bench',
  'biome.json',
  'checkers',
  'docs',
  'examples',
  'groups',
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
];
