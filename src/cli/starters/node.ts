import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../banks/registry.js';
import { VERSION } from '../../support/package-root.js';
import { type ExampleLanguage, type ExampleNode, formatNodeFlags } from './example-node.js';
import { examplesOf } from './node-examples.js';
import { readIfPresent, type Starter, WORKFLOW_PATH } from './starter.js';
import { toTypeScript } from './typescript.js';

interface Language {
  /** The language of the example, and how to translate it. */
  source: ExampleLanguage;
  translate?(node: ExampleNode, system: string, folder: string): ExampleNode;
  /** The GitHub workflow step that installs the language. */
  setup: readonly string[];
  /** Set if only one system has an example. `link` is the file of that example which other systems can use too. */
  only?: { system: string; link: string };
}

export const STARTER_LANGUAGES: Readonly<Record<string, Language>> = {
  python: { source: 'python', setup: ['uses: actions/setup-python@v7', "with: {python-version: '3.15'}"] },
  go: { source: 'go', setup: ['uses: actions/setup-go@v7', "with: {go-version: '1.27'}"] },
  javascript: { source: 'javascript', setup: [] },
  typescript: { source: 'javascript', translate: toTypeScript, setup: [] },
  // GitHub's runners have rustup.
  rust: { source: 'rust', setup: ['run: rustup default 1.100'], only: { system: 'mutex-ledger', link: 'src/link.rs' } },
  java: {
    source: 'java',
    setup: ['uses: actions/setup-java@v6', "with: {distribution: temurin, java-version: '25'}"],
    only: { system: 'mutex-ledger', link: 'src/main/java/node/Link.java' },
  },
};

/** Returns a node of a built-in system, with a scenario and a workflow. Throws UsageError. */
export function createNodeStarter(system: string, language: string, folder: string): Starter {
  if (!Object.hasOwn(SYSTEMS, system))
    throw unknownValueError('system', system, Object.keys(SYSTEMS), ' For your own system, give the path of its file.');
  if (!Object.hasOwn(STARTER_LANGUAGES, language))
    throw unknownValueError('language', language, Object.keys(STARTER_LANGUAGES));
  const { source, translate, setup, only } = STARTER_LANGUAGES[language]!;
  if (only !== undefined && only.system !== system)
    throw new UsageError(
      `There is no ${language} starter for ${system}. Choose another --language, or start from --system ${only.system} and keep its connection module, ${only.link}, which serves any system.`,
    );
  const example = examplesOf(system).describe(system, source, folder);
  rejectOtherSystem(folder, system);
  const node = translate?.(example, system, folder) ?? example;
  const nodeFlags = formatNodeFlags(node);
  const scenarioFlags = node.isNamedInScenario ? '' : nodeFlags;
  const conform = `conform ${system}${nodeFlags}`;
  const hasManifest = 'package.json' in node.files || existsSync(join(folder, 'package.json'));
  return {
    files: {
      'scenario.yaml': node.formatScenario(node.command),
      [WORKFLOW_PATH]: formatConformanceWorkflow(setup, node.prepare, conform),
      ...node.files,
    },
    listSteps: (invocation) => [
      ...(node.firstSteps ?? node.prepare),
      `${invocation} run scenario.yaml${scenarioFlags}`,
      `${invocation} explore scenario.yaml${scenarioFlags} --shrink`,
      `${invocation} ${conform} --sim`,
    ],
    notes: [...node.notes, ...(hasManifest ? [] : [MANIFEST_NOTE])],
  };
}

const MANIFEST_NOTE =
  "The workflow runs npm ci, so add a package.json that depends on Touchstone (see Touchstone's README).";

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

/** `subfolder` is the place of the project in its repository, if that is not the root. */
export function formatConformanceWorkflow(
  setup: readonly string[],
  prepare: readonly string[],
  conform: string,
  subfolder = '',
): string {
  // A plain YAML value ends at ": " or " #", which a path may contain.
  const run = (command: string) => `run: ${/: | #/.test(command) ? JSON.stringify(command) : command}`;
  const artifacts = ['verdicts.xml', 'runs'].map((path) => join(subfolder, path)).join('\n');
  const defaults = subfolder === '' ? '' : `    defaults: {run: {working-directory: ${JSON.stringify(subfolder)}}}\n`;
  const steps = [
    ['uses: actions/checkout@v7'],
    ['uses: actions/setup-node@v7', 'with: {node-version: 26}'],
    ...(setup.length === 0 ? [] : [setup]),
    ['run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 || true  # for the native simulator'],
    ['run: npm ci'],
    ...prepare.map((command) => [run(command)]),
    [run(`npx touchstone ${conform} --sim`)],
    [run(`npx touchstone ${conform} --junit verdicts.xml`)],
    ['uses: actions/upload-artifact@v7', 'if: always()', `with: {name: verdicts, path: ${JSON.stringify(artifacts)}}`],
  ];
  const formatted = steps.map(([first, ...rest]) =>
    [`      - ${first}`, ...rest.map((line) => `        ${line}`)].join('\n'),
  );
  return `# Generated by Touchstone ${VERSION}. Tests the node against the contract of its system.
name: conformance
on: [push, pull_request]
jobs:
  conformance:
    runs-on: ubuntu-26.04
${defaults}    steps:
${formatted.join('\n')}
`;
}
