import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { findFolderContaining, PACKAGE_ROOT, VERSION } from '../../support/package-root.js';
import { SYSTEMS } from '../../systems/registry.js';
import type { AddCommand } from '../command.js';
import { createOutputDirectory } from '../output/output-paths.js';

/** How a node in a language is started from: what all examples share, how it is called, and what a build server installs. */
interface Language {
  /** Where the node's own files go. */
  folder: string;
  /** In examples/, by where they go. A node's own file of the same name comes first. */
  shared: Readonly<Record<string, string>>;
  /** What the banks of clusters share besides. */
  clustered: readonly string[];
  command: string;
  prepare: string;
  setup: readonly string[];
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    folder: '.',
    shared: { 'link.py': 'link.py', 'requirements.txt': 'mutex-ledger/python/requirements.txt' },
    clustered: ['paxos.py', 'replica.py'],
    command: 'python3 node.py',
    prepare: 'python3 -m pip install -r requirements.txt',
    setup: ['uses: actions/setup-python@v5', "with: {python-version: '3.12'}"],
  },
  go: {
    folder: 'node',
    shared: {},
    clustered: [],
    command: 'node/mutex-ledger',
    prepare: 'go build -C node -o mutex-ledger',
    setup: ['uses: actions/setup-go@v5', "with: {go-version: '1.24'}"],
  },
  javascript: {
    folder: '.',
    shared: { 'link.mjs': 'link.mjs' },
    clustered: ['paxos.mjs', 'replica.mjs'],
    command: 'node node.mjs',
    prepare: 'npm install nats@2.29.3',
    setup: [],
  },
};

interface Options {
  system: string;
  language: string;
}

/** `touchstone init`: a scenario, a node and a workflow to start from. */
export const addInitCommand: AddCommand = (program, console, finish) => {
  program
    .command('init')
    .description('writes a scenario, a node and a workflow to start from; overwrites nothing')
    .argument('[folder]', 'where', '.')
    .option('--system <name>', 'of the node (touchstone list systems)', 'mutex-ledger')
    .option('--language <name>', `of the node: ${Object.keys(LANGUAGES).join(', ')}`, 'python')
    .addHelpText('after', HELP)
    .action((folder: string, options: Options) => {
      const texts = generateFiles(options);
      rejectOtherSystem(folder, options.system);
      createOutputDirectory(folder);
      for (const [file, text] of Object.entries(texts)) {
        const path = join(folder, file);
        const exists = existsSync(path);
        if (!exists) {
          mkdirSync(dirname(path), { recursive: true });
          writeFileSync(path, text);
        }
        console.out(`${exists ? 'is there ' : 'written  '} ${escapeTerminal(path)}\n`);
      }
      const invocation = [...console.program].map(quoteShellWord).join(' ');
      const { prepare, command } = LANGUAGES[options.language]!;
      const steps = [
        ...(folder === '.' ? [] : [`cd ${quoteShellWord(folder)}`]),
        prepare,
        `${invocation} run scenario.yaml --node "${command}"`,
        `${invocation} conform ${options.system} --node "${command}"`,
      ];
      console.out(`\nGo on with:\n${steps.map((step) => `  ${step}\n`).join('')}`);
      if (!existsSync(join(folder, 'package.json')))
        console.out('\nThe workflow runs npm ci: let a package.json name Touchstone, as its README shows.\n');
      const repository = findFolderContaining('.git', resolve(folder));
      if (repository !== undefined && repository !== resolve(folder))
        console.out(
          `\nGitHub reads workflows at the top of a repository only: move .github to ${escapeTerminal(repository)}.\n`,
        );
      finish(0);
    });
};

/** What began with another system's node would be tried as if it were one of this. */
function rejectOtherSystem(folder: string, system: string): void {
  const file = join(folder, 'scenario.yaml');
  const [, other] = /^system: *([\w-]+)/m.exec(existsSync(file) ? readFileSync(file, 'utf8') : '') ?? [];
  if (other === undefined || other === system) return;
  throw new UsageError(
    `${file} is about ${other}. Name a folder of its own for ${system}: init ${system} --system ${system}`,
  );
}

const HELP = `
Examples:
  touchstone init
  touchstone init my-bank --language go
  touchstone init --system snapshot-bank --language javascript
`;

/** All that is written, by where it goes. */
function generateFiles({ system, language: name }: Options): Record<string, string> {
  if (!Object.hasOwn(SYSTEMS, system)) throw unknownNameError('system', system, Object.keys(SYSTEMS));
  if (!Object.hasOwn(LANGUAGES, name)) throw unknownNameError('language', name, Object.keys(LANGUAGES));
  const examples = join(PACKAGE_ROOT, 'examples');
  const available = Object.keys(LANGUAGES).filter((other) => existsSync(join(examples, system, other)));
  if (!available.includes(name)) {
    const hint = available.length === 0 ? '' : ` There is one in ${available.join(' and ')}.`;
    throw new UsageError(`There is no node of ${system} in ${name} to start from.${hint}`);
  }
  const language = LANGUAGES[name]!;
  const nodeFiles = readdirSync(join(examples, system, name)).filter((file) => !EXCLUDED_FILES.test(file));
  const clusterFiles = CLUSTERED_SYSTEMS.has(system) ? language.clustered : [];
  const files = {
    ...language.shared,
    ...Object.fromEntries(clusterFiles.map((file) => [file, file])),
    ...Object.fromEntries(nodeFiles.map((file) => [join(language.folder, file), join(system, name, file)])),
  };
  const readExample = (file: string) =>
    readFileSync(join(examples, file), 'utf8').replace(/'\.\.\/\.\.\/(\w+\.mjs)'/g, "'./$1'");
  return {
    'scenario.yaml': scenarioTemplate(system),
    '.github/workflows/touchstone.yml': workflowTemplate(system, language),
    ...Object.fromEntries(Object.entries(files).map(([to, file]) => [to, readExample(file)])),
  };
}

const CLUSTERED_SYSTEMS: ReadonlySet<string> = new Set(['paxos-bank', 'shard-bank']);

/** What lies beside an example and is no part of it: nodes that show what is said of them, and what was built. */
const EXCLUDED_FILES = /^(impatient\.py|without_evidence\.py|mutex-ledger|__pycache__)$/;

/** What clients ask for in the first scenario. */
const OPERATION_MIX: Readonly<Record<string, string>> = {
  'mutex-ledger': '{transfer: 3, balance: 1}',
  'snapshot-bank': '{send: 8, snapshot: 1, collect: 1, balance: 1}',
  'branch-bank': '{deposit: 3, withdraw: 2, query: 2}',
  'paxos-bank': '{transfer: 4, balance: 1}',
  'shard-bank': '{transfer: 4, balance: 1}',
};

function scenarioTemplate(system: string): string {
  return `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Three clients keep the bank busy, while one node is cut off from the others for a moment.
scenario: my first scenario
system: ${system}
${CLUSTERED_SYSTEMS.has(system) ? 'nodes: {count: 6}\nconfig: {items: 20}' : 'nodes: {count: 3}'}
workload: {clients: 3, operations: 60, mix: ${OPERATION_MIX[system]}, amount: [1, 6]}
network: {delay: {exponential: 2ms}}
faults:
  - {at: 50ms, for: 50ms, partition: {isolate: n2}}
expect: pass
`;
}

function workflowTemplate(system: string, { setup, prepare, command }: Language): string {
  const steps = [
    ['uses: actions/checkout@v4'],
    ['uses: actions/setup-node@v4', 'with: {node-version: 20}'],
    ...(setup.length === 0 ? [] : [setup]),
    ['run: npm ci'],
    [`run: ${prepare}`],
    [`run: npx touchstone conform ${system} --node "${command}" --junit verdicts.xml`],
    ['uses: actions/upload-artifact@v4', 'if: always()', 'with: {name: verdicts, path: "verdicts.xml\\nruns"}'],
  ];
  const formatted = steps.map(([first, ...rest]) =>
    [`      - ${first}`, ...rest.map((line) => `        ${line}`)].join('\n'),
  );
  return `# Touchstone ${VERSION}: whether the node keeps the contract of its system.
name: conformance
on: [push, pull_request]
jobs:
  conformance:
    runs-on: ubuntu-latest
    steps:
${formatted.join('\n')}
`;
}
