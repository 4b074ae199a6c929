import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { packPackage } from '../../../cli/starters/pack-package.js';
import {
  findSystemName,
  readExampleFolder,
  readIfPresent,
  type Starter,
  TARBALL_PATH,
  WORKFLOW_PATH,
} from '../../../cli/starters/starter.js';
import { generateSystemFiles } from '../../../cli/starters/system/project.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { TEMPLATE_NAMES } from './names.js';

/** A project in examples/templates, with a package.json and a system.yaml. */
interface Template {
  /** What to run after the installation and the tests. */
  steps: readonly string[];
  /** A page in docs/. */
  guide: string;
  /** Whether its node and scenarios use the files that `init --system` generates. */
  hasGeneratedFiles?: boolean;
}

const SERVICE: Template = {
  steps: ['npx touchstone conform system.yaml --sim --save-failures failures'],
  guide: 'docs/services.md',
};

export const TEMPLATES: Readonly<Record<string, Template>> = {
  'own-system': { steps: ['npm pack'], guide: 'docs/specifications.md', hasGeneratedFiles: true },
  'http-service': SERVICE,
  'nats-service': SERVICE,
} satisfies Record<(typeof TEMPLATE_NAMES)[number], Template>;

/** The package has no hidden files, so a template keeps them under other names. */
const HIDDEN_FILES: Readonly<Record<string, string>> = { gitignore: '.gitignore', 'workflow.yml': WORKFLOW_PATH };

/** Throws UsageError for an unknown template, or if `folder` already has another system. */
export function createTemplateStarter(name: string, folder: string): Starter {
  if (!Object.hasOwn(TEMPLATES, name)) throw unknownValueError('template', name, Object.keys(TEMPLATES));
  const { steps, guide, hasGeneratedFiles } = TEMPLATES[name]!;
  const texts = readExampleFolder(join('templates', name));
  const other = findSystemName(readIfPresent(join(folder, 'system.yaml')));
  if (other !== undefined && other !== findSystemName(texts['system.yaml']!))
    throw new UsageError(
      `${join(folder, 'system.yaml')} defines ${other}. Use a separate directory: init --template ${name} ${name}`,
    );

  const manifest = JSON.parse(texts['package.json']!);
  manifest.devDependencies.touchstone = `file:${TARBALL_PATH}`;
  // An existing package.json is kept, and lacks the template's packages and scripts.
  const packages = Object.entries({ ...manifest.dependencies, ...manifest.devDependencies }).map((entry) =>
    entry.join('@'),
  );
  const firstSteps = existsSync(join(folder, 'package.json'))
    ? [
        `npm install --save-dev --save-exact ${packages.join(' ')}`,
        ...manifest.scripts.test.split(' && ').map((command: string) => `npx ${command}`),
      ]
    : ['npm install', 'npm test'];
  const systemFile = join(PACKAGE_ROOT, 'examples/templates', name, 'system.yaml');
  return {
    files: {
      ...Object.fromEntries(Object.entries(texts).map(([path, text]) => [HIDDEN_FILES[path] ?? path, text])),
      // These describe the template's system file, so they must not replace those of an edited one.
      ...(hasGeneratedFiles && generateSystemFiles(openSystemFile(systemFile), 'typescript', 'system.yaml')),
      'package.json': `${JSON.stringify(manifest, undefined, 2)}\n`,
      [TARBALL_PATH]: packPackage(),
    },
    listSteps: () => [...firstSteps, ...steps],
    notes: [`README.md shows how to switch on a bug. The guide is ${join(PACKAGE_ROOT, guide)}`],
  };
}
