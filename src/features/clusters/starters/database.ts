import { join } from 'node:path';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { findSystemName, readExampleFolder, readIfPresent, type Starter } from '../../../cli/starters/starter.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { clusterOf } from '../adapter/api/members.js';
import { findMissingServer } from '../members/requirements.js';
import { DATABASES } from './names.js';

const ALIASES: Readonly<Record<string, string>> = { postgres: 'postgresql', jetstream: 'nats', 'nats-server': 'nats' };

/** Throws UsageError for an unknown database, or if `folder` already has another system. */
export function createDatabaseStarter(given: string, folder: string): Starter {
  const lower = given.toLowerCase();
  const name = Object.hasOwn(ALIASES, lower) ? ALIASES[lower]! : lower;
  if (!DATABASES.includes(name)) throw unknownValueError('database', given, DATABASES);
  const other = findSystemName(readIfPresent(join(folder, 'system.yaml'))) ?? name;
  if (other !== name)
    throw new UsageError(
      `${join(folder, 'system.yaml')} defines ${other}. Use a separate directory for ${name}: init --database ${name} ${name}`,
    );

  const example = join(PACKAGE_ROOT, 'examples', 'databases', name);
  const files = readExampleFolder(join('databases', name));
  // An existing package.json is kept, and lacks the driver.
  const drivers = Object.entries(JSON.parse(files['package.json']!).dependencies).map((entry) => entry.join('@'));
  const lacksDrivers = readIfPresent(join(folder, 'package.json')) !== '' && drivers.length > 0;
  const missing = findMissingServer(clusterOf(openSystemFile(join(example, 'system.yaml')))!);
  return {
    files,
    listSteps: (invocation) => [
      lacksDrivers ? `npm install --save-exact ${drivers.join(' ')}` : 'npm install',
      `${invocation} run scenarios/correct.yaml`,
      `${invocation} run scenarios/anomaly.yaml --html anomaly.html`,
      `${invocation} explore system.yaml --for 5m`,
    ],
    notes: [...(missing === undefined ? [] : [missing]), `The guide is ${join(PACKAGE_ROOT, 'docs/clusters.md')}`],
  };
}
