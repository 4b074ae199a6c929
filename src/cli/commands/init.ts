import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Option } from 'commander';
import { createOutputDirectory } from '../../app/reports/output-paths.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../engine/catalog/registry.js';
import { traitsOf } from '../../history/traits.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import type { Transport } from '../../runtime/node-api/transport.js';
import { findFolderContaining, PACKAGE_ROOT, VERSION } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { createDatabaseStarter, DATABASES } from '../database-starter.js';

/** The starter files and commands for one language. */
interface Language {
  /** How the starters talk, except for the one of `bank`. */
  transport: Transport;
  /** The file in examples/ without which no starter builds. */
  manifest?: string;
  /**
   * The files that connect a node to Touchstone: destination to path in examples/. A file of the node with the same name
   * takes precedence.
   */
  shared: Readonly<Record<string, string>>;
  /** Additional files for the systems that run Paxos clusters. */
  clustered: readonly string[];
  /** The command that starts the node. */
  command: string;
  /** The command that installs the node's dependencies or builds it. */
  prepare: string;
  /** The GitHub workflow step that installs the language. */
  setup: readonly string[];
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    transport: 'nats',
    shared: { 'link.py': 'link.py', 'requirements.txt': 'mutex-ledger/python/requirements.txt' },
    clustered: ['paxos.py', 'replica.py'],
    command: 'python3 node.py',
    prepare: 'python3 -m pip install -r requirements.txt',
    setup: ['uses: actions/setup-python@v7', "with: {python-version: '3.12'}"],
  },
  go: {
    transport: 'stdio',
    manifest: 'go.mod',
    shared: { 'internal/stdio/stdio.go': 'internal/stdio/stdio.go' },
    clustered: ['execution', 'log', 'paxos', 'replica', 'values'].map((name) => `internal/cluster/${name}.go`),
    command: 'go run .',
    // With an empty build cache, `go run` can take longer than a node may take to start.
    prepare: 'go build -o /dev/null',
    setup: ['uses: actions/setup-go@v7', "with: {go-version: 'stable'}"],
  },
  javascript: {
    transport: 'nats',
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
  database?: string;
}

/** The starter of this system talks over stdio, so it needs neither a link nor a library. Its scenario names the node. */
const OWN_BANK = 'bank';

/** Returns the commands that prepare the starter node, and the flags that select it in `conform` and with its scenario. */
function starterCommands({ system, language }: Options): {
  prepare: string[];
  nodeFlags: string;
  scenarioFlags: string;
} {
  const { prepare, command, transport } = LANGUAGES[language]!;
  const isOwnBank = system === OWN_BANK;
  const nodeFlags = ` --node "${command}"${isOwnBank || transport === 'stdio' ? ' --transport stdio' : ''}`;
  return {
    prepare: isOwnBank && transport === 'nats' ? [] : [prepare],
    nodeFlags,
    scenarioFlags: isOwnBank ? '' : nodeFlags,
  };
}

function listNodeSteps(invocation: string, options: Options): string[] {
  const { prepare, nodeFlags, scenarioFlags } = starterCommands(options);
  return [
    ...prepare,
    `${invocation} run scenario.yaml${scenarioFlags}`,
    `${invocation} explore scenario.yaml${scenarioFlags} --shrink`,
    `${invocation} conform ${options.system}${nodeFlags} --sim`,
  ];
}

/** `touchstone init`. */
export const addInitCommand: AddCommand = (program, console, finish) => {
  program
    .command('init')
    .description(
      'create a starter scenario, node and GitHub workflow, or a test of a database, without overwriting any file',
    )
    .argument('[folder]', 'the directory to write to', '.')
    .option('--system <name>', 'the system that the node implements (see touchstone list systems)', 'mutex-ledger')
    .option('--language <name>', `the language of the node: ${Object.keys(LANGUAGES).join(', ')}`, 'python')
    .addOption(
      new Option('--database <name>', `write a test of a real server instead: ${DATABASES.join(', ')}`).conflicts([
        'system',
        'language',
      ]),
    )
    .addHelpText('after', HELP)
    .action((folder: string, options: Options) => {
      const starter = options.database === undefined ? undefined : createDatabaseStarter(options.database, folder);
      const texts = starter?.files ?? generateFiles(folder, options);
      if (starter === undefined) rejectOtherSystem(folder, options.system);
      createOutputDirectory(folder);
      for (const [file, text] of Object.entries(texts)) {
        const path = join(folder, file);
        const exists = existsSync(path);
        if (!exists) {
          mkdirSync(dirname(path), { recursive: true });
          writeFileSync(path, text);
        }
        console.out(`${exists ? 'exists ' : 'created'}  ${escapeTerminal(path)}\n`);
      }
      const invocation = [...console.program].map(quoteShellWord).join(' ');
      const steps = [
        ...(folder === '.' ? [] : [`cd ${quoteShellWord(folder)}`]),
        ...(starter?.listSteps(invocation) ?? listNodeSteps(invocation, options)),
      ];
      console.out(`\nNext steps:\n${steps.map((step) => `  ${step}\n`).join('')}`);
      if (starter !== undefined) {
        console.out(starter.notes.map((note) => `\n${escapeTerminal(note)}\n`).join(''));
        return finish(0);
      }
      if (options.system === OWN_BANK)
        console.out(
          `\nThen replace the node with your own bank. The guide is ${join(PACKAGE_ROOT, 'docs', 'own-bank.md')}\n`,
        );
      if (!existsSync(join(folder, 'package.json')))
        console.out(
          "\nThe workflow runs npm ci, so add a package.json that depends on Touchstone (see Touchstone's README).\n",
        );
      const repository = findFolderContaining('.git', resolve(folder));
      if (repository !== undefined && repository !== resolve(folder))
        console.out(
          `\nGitHub reads workflows only at the root of a repository. Move .github to ${escapeTerminal(repository)}.\n`,
        );
      finish(0);
    });
};

/**
 * Rejects a directory that was initialized for another system. Its files would be kept and tested against the wrong
 * contract.
 */
function rejectOtherSystem(folder: string, system: string): void {
  const file = join(folder, 'scenario.yaml');
  const [, other] = /^system: *([\w-]+)/m.exec(readIfPresent(file)) ?? [];
  if (other === undefined || other === system) return;
  throw new UsageError(
    `${file} is a scenario for ${other}. Use a separate directory for ${system}: init ${system} --system ${system}`,
  );
}

const HELP = `
Examples:
  touchstone init
  touchstone init my-bank --system bank
  touchstone init my-node --language go
  touchstone init --system snapshot-bank --language javascript
  touchstone init --database etcd etcd-test
`;

/** Returns the contents of the starter files, keyed by relative path. */
function generateFiles(folder: string, options: Options): Record<string, string> {
  const { system, language: name } = options;
  if (!Object.hasOwn(SYSTEMS, system)) throw unknownValueError('system', system, Object.keys(SYSTEMS));
  if (!Object.hasOwn(LANGUAGES, name)) throw unknownValueError('language', name, Object.keys(LANGUAGES));
  const examples = join(PACKAGE_ROOT, 'examples');
  if (traitsOf(SYSTEMS[system]!.spec).defaultTransport === 'stdio')
    throw new UsageError(
      `${system} is a Maelstrom workload, so it needs no starter files. Run "touchstone maelstrom test -w ${system} --bin NODE". Example nodes are in ${join(examples, 'maelstrom')}.`,
    );
  const language = LANGUAGES[name]!;
  const nodeFiles = readdirSync(join(examples, system, name)).filter((file) => !EXCLUDED_FILES.test(file));
  const rootFiles = [
    ...(language.manifest === undefined ? [] : [language.manifest]),
    ...(CLUSTERED_SYSTEMS.has(system) ? language.clustered : []),
  ];
  const files = {
    ...(system !== OWN_BANK && language.shared),
    ...Object.fromEntries(rootFiles.map((file) => [file, file])),
    ...Object.fromEntries(nodeFiles.map((file) => [file, join(system, name, file)])),
  };
  const readExample = (file: string) => {
    const text = readFileSync(join(examples, file), 'utf8');
    return file.endsWith('.go') ? rewriteGoImports(text, folder) : text.replace(/'\.\.\/\.\.\/(\w+\.mjs)'/g, "'./$1'");
  };
  return {
    'scenario.yaml': system === OWN_BANK ? bankScenarioTemplate(language) : scenarioTemplate(system),
    '.github/workflows/touchstone.yml': workflowTemplate(options),
    ...Object.fromEntries(Object.entries(files).map(([to, file]) => [to, readExample(file)])),
  };
}

/** The name in examples/go.mod. */
const GO_MODULE = 'example.com/node';

/**
 * Imports the shared packages from the folder's own module, if it already has one. The example for mutex-ledger uses the
 * NATS link, and the stdio package takes its place.
 */
function rewriteGoImports(source: string, folder: string): string {
  const [, module = GO_MODULE] = /^module\s+"?([^\s"]+)/m.exec(readIfPresent(join(folder, 'go.mod'))) ?? [];
  return source
    .replace('"touchstone"', `"${GO_MODULE}/internal/stdio"`)
    .replace(/\btouchstone\.(?=[A-Z])/g, 'stdio.')
    .replaceAll(`"${GO_MODULE}/`, `"${module}/`);
}

function readIfPresent(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

const CLUSTERED_SYSTEMS: ReadonlySet<string> = new Set(['paxos-bank', 'shard-bank']);

/**
 * Files in an example's directory that are not part of the starter node: demonstration variants, build output, and the
 * module that requires the NATS link.
 */
const EXCLUDED_FILES = /^(impatient\.py|without_evidence\.py|mutex-ledger|go|__pycache__|go\.(mod|sum))$/;

/** The workload mix of the starter scenario, by system. */
const OPERATION_MIX: Readonly<Record<string, string>> = {
  'mutex-ledger': '{transfer: 3, balance: 1}',
  'snapshot-bank': '{send: 8, snapshot: 1, collect: 1, balance: 1}',
  'branch-bank': '{deposit: 3, withdraw: 2, query: 2}',
  'paxos-bank': '{transfer: 4, balance: 1}',
  'shard-bank': '{transfer: 4, balance: 1}',
};

function scenarioTemplate(system: string): string {
  return `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Three clients run a random workload while one node is briefly partitioned from the others.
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

function bankScenarioTemplate({ command }: Language): string {
  return `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Five clients send transfers and reads to random nodes. The bank may be unavailable during a fault, but never wrong.
scenario: my first scenario
system: bank
nodes:
  count: 3
  run: {command: [${command.split(' ').join(', ')}], transport: stdio}
config: {accounts: 5, initialBalance: 20}
workload: {clients: 5, operations: 80, route: any, think: {uniform: [0ms, 200ms]}}
network: {delay: {exponential: 5ms}}
faults:
  # n1 is cut off, and crashes before it can pass on what it did meanwhile.
  - {at: 500ms, for: 300ms, partition: {isolate: n1}, drop: true}
  - {at: 750ms, for: 500ms, crash: n1}
  - at: 1500ms
    for: 2s
    random: {every: 600ms, for: 400ms, of: {partition: 2, crash: 2, pause: 1, loss: 1, duplicate: 1}}
expect: pass
`;
}

function workflowTemplate(options: Options): string {
  const { setup } = LANGUAGES[options.language]!;
  const { prepare, nodeFlags } = starterCommands(options);
  const steps = [
    ['uses: actions/checkout@v7'],
    ['uses: actions/setup-node@v7', 'with: {node-version: 24}'],
    ...(setup.length === 0 ? [] : [setup]),
    ['run: npm ci'],
    ...prepare.map((command) => [`run: ${command}`]),
    [`run: npx touchstone conform ${options.system}${nodeFlags} --sim`],
    [`run: npx touchstone conform ${options.system}${nodeFlags} --junit verdicts.xml`],
    ['uses: actions/upload-artifact@v7', 'if: always()', 'with: {name: verdicts, path: "verdicts.xml\\nruns"}'],
  ];
  const formatted = steps.map(([first, ...rest]) =>
    [`      - ${first}`, ...rest.map((line) => `        ${line}`)].join('\n'),
  );
  return `# Generated by Touchstone ${VERSION}. Tests the node against the contract of its system.
name: conformance
on: [push, pull_request]
jobs:
  conformance:
    runs-on: ubuntu-latest
    steps:
${formatted.join('\n')}
`;
}
