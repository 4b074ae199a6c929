import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { UsageError, unknownValueError } from '../app/usage-error.js';
import { openSystemFile } from '../engine/run/open-system.js';
import { findMissingServer } from '../runtime/outside/members/requirements.js';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** The folders of examples/databases. */
export const DATABASES = ['etcd', 'postgresql', 'mariadb', 'redis', 'nats'];

const ALIASES: Readonly<Record<string, string>> = { postgres: 'postgresql', jetstream: 'nats', 'nats-server': 'nats' };

/** What `init --database` writes and prints. */
export interface DatabaseStarter {
  /** The contents, by relative path. */
  files: Record<string, string>;
  listSteps(invocation: string): string[];
  notes: string[];
}

/** Throws UsageError for an unknown database, or if `folder` already has another system. */
export function createDatabaseStarter(given: string, folder: string): DatabaseStarter {
  const lower = given.toLowerCase();
  const name = Object.hasOwn(ALIASES, lower) ? ALIASES[lower]! : lower;
  if (!DATABASES.includes(name)) throw unknownValueError('database', given, DATABASES);
  const readExisting = (file: string) =>
    existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '';
  const [, other = name] = /^name: *([\w-]+)/m.exec(readExisting('system.yaml')) ?? [];
  if (other !== name)
    throw new UsageError(
      `${join(folder, 'system.yaml')} defines ${other}. Use a separate directory for ${name}: init --database ${name} ${name}`,
    );

  const example = join(PACKAGE_ROOT, 'examples', 'databases', name);
  const paths = globSync('**', { cwd: example, ignore: ['node_modules', 'runs', 'package-lock.json'] }).sort();
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(join(example, path), 'utf8')]));
  // An existing package.json is kept, and lacks the driver.
  const drivers = Object.entries(JSON.parse(files['package.json']!).dependencies).map((entry) => entry.join('@'));
  const lacksDrivers = readExisting('package.json') !== '' && drivers.length > 0;
  const missing = findMissingServer(openSystemFile(join(example, 'system.yaml')).cluster!);
  return {
    files,
    listSteps: (invocation) => [
      lacksDrivers ? `npm install --save-exact ${drivers.join(' ')}` : 'npm install',
      `${invocation} run scenarios/correct.yaml`,
      `${invocation} run scenarios/anomaly.yaml --html anomaly.html`,
      `${invocation} explore system.yaml --for 5m`,
    ],
    notes: [...(missing === undefined ? [] : [missing]), `The guide is ${join(PACKAGE_ROOT, 'docs', 'clusters.md')}`],
  };
}
