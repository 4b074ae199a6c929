import { join } from 'node:path';
import type { Transport } from '../../hosts/node-api/transport.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { Bank } from '../../system/bank.js';
import { type ExampleLanguage, type ExampleNode, GO_BUILD, NODE_COMMANDS } from './example-node.js';
import { readExample, readExampleFolder, readIfPresent, type StarterTexts } from './starter.js';

/** The starter files and commands for one language. */
interface Language {
  /** How the starters talk, unless they are standalone. */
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
  /** The command that installs the node's dependencies or builds it. */
  prepare: string;
  /** The folder that the build creates, which git should ignore. */
  buildFolder?: string;
}

const LANGUAGES: Readonly<Record<ExampleLanguage, Language>> = {
  python: {
    transport: 'nats',
    shared: { 'link.py': 'link.py', 'requirements.txt': 'mutex-ledger/python/requirements.txt' },
    clustered: ['paxos.py', 'replica.py'],
    prepare: 'python3 -m pip install -r requirements.txt',
  },
  go: {
    transport: 'stdio',
    manifest: 'go.mod',
    shared: { 'internal/stdio/stdio.go': 'internal/stdio/stdio.go' },
    clustered: ['execution', 'log', 'paxos', 'replica', 'values'].map((name) => `internal/cluster/${name}.go`),
    prepare: GO_BUILD,
  },
  javascript: {
    transport: 'nats',
    shared: { 'link.mjs': 'link.mjs' },
    clustered: ['paxos.mjs', 'replica.mjs'],
    prepare: 'npm install @nats-io/transport-node@3.5.0',
  },
  rust: { transport: 'nats', shared: {}, clustered: [], prepare: 'cargo build', buildFolder: 'target' },
  java: { transport: 'nats', shared: {}, clustered: [], prepare: 'mvn --quiet package', buildFolder: 'target' },
};

export function describeBankNode(
  { name: system, starter }: Bank<unknown>,
  name: ExampleLanguage,
  folder: string,
): ExampleNode {
  const { transport, manifest, shared, clustered, prepare, buildFolder } = LANGUAGES[name];
  const { formatScenario, usesPaxos, isStandalone = false } = starter;
  const rootFiles = [...(manifest === undefined ? [] : [manifest]), ...(usesPaxos ? clustered : [])];
  const texts = [
    ...Object.entries(isStandalone ? {} : shared).map(([to, file]) => [to, readExample(file)]),
    ...rootFiles.map((file) => [file, readExample(file)]),
    ...Object.entries(readExampleFolder(join(system, name), listExcludedFiles(system))),
    ...(buildFolder === undefined ? [] : [['.gitignore', `${buildFolder}/\nnode_modules/\nruns/\n`]]),
  ];
  const rewriteImports = (file: string, text: string) =>
    file.endsWith('.go') ? rewriteGoImports(text, folder) : text.replace(/'\.\.\/\.\.\/(\w+\.mjs)'/g, "'./$1'");
  return {
    files: Object.fromEntries(texts.map(([file, text]) => [file, rewriteImports(file, text)])),
    command: NODE_COMMANDS[name],
    prepare: isStandalone && transport === 'nats' ? [] : [prepare],
    needsStdioFlag: isStandalone || transport === 'stdio',
    isNamedInScenario: isStandalone,
    formatScenario,
    notes: isStandalone
      ? [`Then replace the node with your own bank. The guide is ${join(PACKAGE_ROOT, 'docs/nodes.md')}`]
      : [],
  };
}

/** The name in examples/go.mod. */
const GO_MODULE = 'example.com/node';

/**
 * Imports the shared packages from the folder's own module, if it already has one. The example for mutex-ledger uses the
 * NATS link, and the stdio package takes its place.
 */
export function rewriteGoImports(source: string, folder: string): string {
  const [, module = GO_MODULE] = /^module\s+"?([^\s"]+)/m.exec(readIfPresent(join(folder, 'go.mod'))) ?? [];
  return source
    .replace('"touchstone"', `"${GO_MODULE}/internal/stdio"`)
    .replace(/\btouchstone\.(?=[A-Z])/g, 'stdio.')
    .replaceAll(`"${GO_MODULE}/`, `"${module}/`);
}

/**
 * Files in an example's directory that are not part of the starter node: demonstration variants, build output, and the
 * module that requires the NATS link.
 */
const listExcludedFiles = (system: string) => [system, 'impatient.py', 'without_evidence.py', 'go', 'go.{mod,sum}'];

/** The files that the sharded banks share. A starter has them next to its node. */
const PAXOS_FOLDER = 'internal/typescript';

export function readTypedBankNode({ name, starter }: Bank<unknown>): StarterTexts {
  const own = Object.entries(readExampleFolder(join(name, 'typescript')));
  return {
    ...Object.fromEntries(own.map(([file, text]) => [file, text.replaceAll(`'../../${PAXOS_FOLDER}/`, "'./")])),
    ...(starter.usesPaxos && readExampleFolder(PAXOS_FOLDER)),
  };
}
