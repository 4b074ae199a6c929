import { join } from 'node:path';
import { UsageError } from '../../app/usage-error.js';
import { type ExampleLanguage, type ExampleNode, GO_BUILD, NODE_COMMANDS } from '../../cli/starters/example-node.js';
import type { NodeExamples } from '../../cli/starters/node-examples.js';
import { readExample, readExampleFolder, type StarterTexts } from '../../cli/starters/starter.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { MAELSTROM_SYSTEMS } from './workloads/workloads.js';

/** The examples that serve two workloads. The others have their workload's name. */
const EXAMPLE_NAMES: Readonly<Record<string, string>> = {
  'g-counter': 'counter',
  'pn-counter': 'counter',
  'txn-list-append': 'txn',
  'txn-rw-register': 'txn',
};

const exampleNameOf = (workload: string) => EXAMPLE_NAMES[workload] ?? workload;

const GO_WORKLOADS = ['unique-ids', 'broadcast', 'g-counter'];

const READ_FILES: Readonly<Partial<Record<ExampleLanguage, (example: string) => StarterTexts>>> = {
  python: (example) => ({
    'node.py': readExample(`maelstrom/python/${example}.py`),
    'protocol.py': readExample('maelstrom/python/protocol.py'),
  }),
  javascript: (example) => ({
    'node.mjs': readExample(`maelstrom/${example}.mjs`)
      .replace(/^#!.*\n/, '')
      .replace('./node.mjs', './protocol.mjs'),
    'protocol.mjs': readExample('maelstrom/node.mjs'),
  }),
  go: () => readExampleFolder('maelstrom/go', ['maelstrom-node']),
};

/** Throws UsageError if the workload has no example in the language. */
function describeMaelstromNode(workload: string, language: ExampleLanguage): ExampleNode {
  const isGo = language === 'go';
  if (isGo && !GO_WORKLOADS.includes(workload))
    throw new UsageError(
      `There is no Go starter for ${workload}. Choose another --language, or start from one of these systems: ${GO_WORKLOADS.join(', ')}.`,
    );
  return {
    files: READ_FILES[language]!(exampleNameOf(workload)),
    command: NODE_COMMANDS[language] + (isGo ? ` ${workload}` : ''),
    prepare: isGo ? [GO_BUILD] : [],
    formatScenario: () => `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Clients run Maelstrom's workload while one node is briefly partitioned from the others.
scenario: my first scenario
system: ${workload}
nodes: {count: 3}
workload: {rate: 30, duration: 3s}
network: {delay: {exponential: 2ms}}
faults:
  - {at: 1s, for: 500ms, partition: {isolate: n1}}
expect: pass
`,
    notes: [`The guide is ${join(PACKAGE_ROOT, 'docs/maelstrom.md')}`],
  };
}

export const MAELSTROM_EXAMPLES: NodeExamples = {
  name: 'maelstrom',
  systems: Object.keys(MAELSTROM_SYSTEMS),
  describe: describeMaelstromNode,
  readTypeScript: (workload) => ({ 'node.mts': readExample(`maelstrom/typescript/${exampleNameOf(workload)}.mts`) }),
};
