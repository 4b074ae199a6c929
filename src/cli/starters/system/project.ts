/** `init --system FILE`: the project of another implementation of a user's system. */

import { join, relative, resolve } from 'node:path';
import { listScenarioFolder } from '../../../app/scenario-files.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { traitsOf } from '../../../history/traits.js';
import { quoteShellWord } from '../../../report/escape.js';
import { openCombinations, SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { formatSystemEditorSchema } from '../../../scenario/schema/editor-schema.js';
import { findFolderContaining } from '../../../support/package-root.js';
import type { System } from '../../../system/system.js';
import { planManifest, readManifest } from '../manifest.js';
import { formatConformanceWorkflow, STARTER_LANGUAGES } from '../node.js';
import {
  GENERATED_MARKER,
  isGeneratedFile,
  readIfPresent,
  type Starter,
  type StarterTexts,
  WORKFLOW_PATH,
} from '../starter.js';
import { GO_SKELETON } from './go.js';
import type { SkeletonLanguage } from './language.js';
import { locateSystemFile, type SystemLocation } from './location.js';
import { describeSystemProtocol, type ProtocolDescription } from './protocol.js';
import { PYTHON_SKELETON } from './python.js';
import { quoteSourceString, toCommentText } from './source-text.js';
import { JAVASCRIPT_SKELETON, TYPESCRIPT_SKELETON } from './typescript.js';

const SKELETONS: Readonly<Record<string, SkeletonLanguage>> = {
  python: PYTHON_SKELETON,
  go: GO_SKELETON,
  javascript: JAVASCRIPT_SKELETON,
  typescript: TYPESCRIPT_SKELETON,
};

const SCHEMA_FILE = 'scenario.schema.json';

/** Returns the language for which `init` has already generated types in this folder. */
export function findGeneratedLanguage(folder: string): string | undefined {
  return Object.keys(SKELETONS).find((name) => isGeneratedFile(join(folder, SKELETONS[name].typesFile)));
}

/** Throws UsageError or ScenarioError. In a folder that already has the types, it returns only what must follow the system file. */
export function createSystemStarter(system: System, language: string, folder: string): Starter {
  if (!Object.hasOwn(SKELETONS, language))
    throw unknownValueError('language for a system file', language, Object.keys(SKELETONS));
  if (!traitsOf(system.spec).recordsTestedProcesses)
    throw new UsageError(
      `${system.name} describes servers, which do not speak the node protocol, so there is no node to write. See docs/clusters.md.`,
    );
  const skeleton = SKELETONS[language];
  const location = locateSystemFile(system, folder);
  const protocol = describeProtocolOf(system);
  const generated = generateSystemFiles(system, language, location.path, protocol);
  const nodeFlags = `--node "${skeleton.command}" --transport ${skeleton.transport}`;
  const conform = `conform ${quoteShellWord(location.path)} ${nodeFlags}`;
  const typesPath = join(folder, skeleton.typesFile);
  if (isGeneratedFile(typesPath)) {
    rejectOtherSystem(typesPath, system);
    return {
      files: location.copies,
      generated,
      listSteps: (invocation) => [`${invocation} ${conform} --sim`],
      notes: [],
    };
  }
  if (readIfPresent(typesPath) !== '')
    throw new UsageError(
      `${typesPath} is a file of your own, and the types belong there. Rename it, or choose another directory.`,
    );

  const test = `${skeleton.tools.includes('typescript') ? 'tsc && ' : ''}touchstone ${conform} --sim`;
  const manifest = planManifest(folder, skeleton.tools, test);
  const { type } = readManifest(join(folder, 'package.json')) ?? { type: 'module' };
  // Node.js runs a .ts file with imports only as an ES module, and an existing package.json is kept.
  const asModule = skeleton.nodeFile.endsWith('.ts') && type !== 'module' ? ['npm pkg set type=module'] : [];
  const install = [manifest.steps[0], ...asModule, ...skeleton.prepare];
  const repository = findFolderContaining('.git', resolve(folder));
  const subfolder = repository === undefined ? '' : relative(repository, folder);
  const { setup } = STARTER_LANGUAGES[language];
  return {
    files: {
      'README.md': formatReadme(system, language, location, [...install, `npx touchstone ${conform} --sim`]),
      ...skeleton.formatSkeleton(protocol, folder),
      'scenario.yaml': formatFirstScenario(location.path),
      [WORKFLOW_PATH]: formatConformanceWorkflow(setup, skeleton.prepare, conform, subfolder),
      ...manifest.files,
      ...location.copies,
    },
    generated,
    listSteps: (invocation) => [...install, `${invocation} ${conform} --sim`],
    notes: [
      `That fails until you have written the handlers in ${skeleton.nodeFile}.`,
      ...asModule.map((step) => `After "${step}", any CommonJS file of your project must end in .cjs.`),
      ...location.notes,
      ...manifest.notes,
    ],
  };
}

/** Returns the node's types and the editors' schema of scenarios. `path` leads from the project to the system file. */
export function generateSystemFiles(
  system: System,
  language: string,
  path: string,
  protocol = describeProtocolOf(system),
): StarterTexts {
  const { typesFile, comment, formatTypes } = SKELETONS[language];
  // Go's tools recognize a generated file by this form.
  const marker = `${GENERATED_MARKER} for ${system.name}. DO NOT EDIT.`;
  const update = `To update: ${toCommentText(formatUpdateCommand(path, language))}`;
  return {
    [typesFile]: `${comment} ${marker}\n${comment}\n${comment} ${update}\n\n${formatTypes(protocol)}`,
    [SCHEMA_FILE]: formatSystemEditorSchema(system, SCENARIO_CONTEXT, `${marker} ${update}`),
  };
}

const formatUpdateCommand = (path: string, language: string) =>
  `npx touchstone init --system ${quoteShellWord(path)} --language ${language}`;

function rejectOtherSystem(typesPath: string, { name }: System): void {
  const [, other = name] = new RegExp(`${GENERATED_MARKER} for ([\\w-]+)`).exec(readIfPresent(typesPath)) ?? [];
  if (other === name) return;
  throw new UsageError(
    `${typesPath} has the types of ${other}. Use a separate directory for ${name}. If you have renamed the system, delete that file.`,
  );
}

function describeProtocolOf(system: System): ProtocolDescription {
  const workload = parseScenario(formatFirstScenario('system.yaml'), 'scenario.yaml', SCENARIO_CONTEXT, system);
  return describeSystemProtocol(system, workload, openWrittenScenarios(system));
}

/** Skips invalid ones. After a change to the system file, their author wants the new schema in order to correct them. */
function openWrittenScenarios(system: System): Scenario[] {
  return listScenarioFolder(system).flatMap((file) => {
    try {
      return openCombinations(file).filter(({ definition }) => definition === system);
    } catch (error) {
      if (error instanceof ScenarioError) return [];
      throw error;
    }
  });
}

function formatFirstScenario(path: string): string {
  return `# yaml-language-server: $schema=${SCHEMA_FILE}
scenario: my first scenario
system: ${/^[\w./-]+$/.test(path) ? path : quoteSourceString(path, '"')}
workload: {operations: 20}
`;
}

function formatReadme({ name }: System, language: string, location: SystemLocation, commands: string[]): string {
  const { nodeFile, typesFile } = SKELETONS[language];
  const { path, specification = path } = location;
  return `# A node of ${name}

Read \`${toCommentText(specification)}\`, and write the handlers in \`${nodeFile}\`. Each answers with error 10 until you do. Then run the suite:

${commands.map((command) => `    ${command}\n`).join('')}
It ends with what to fix next. Without \`--sim\`, it runs in real time. With \`run scenario.yaml\` in place of \`conform\` and the system file,
it runs a scenario of your own. The workflow in \`.github/workflows\` runs the suite on each push. Commit \`package-lock.json\` and \`vendor/\` for it.

\`${typesFile}\` and \`${SCHEMA_FILE}\` are generated. When the system file has changed, this rewrites them and none of your files:

    ${formatUpdateCommand(path, language)}

\`node_modules/touchstone/specs/README.md\` has the protocol that every node speaks, and the error codes.
`;
}
