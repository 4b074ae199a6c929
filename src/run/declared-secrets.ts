/**
 * A declared secret is masked wherever it occurs, whatever it looks like. That would garble a history in which the same text also
 * means something else, so such a secret is refused. Every source adds its secrets to redact.ts, and this file decides about all of
 * them: the system file and the files that it names, `inheritEnv`, `outside` and the broker's login.
 */

import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { FAULT_KINDS } from '../history/fault-kinds.js';
import type { Header } from '../history/header.js';
import { listInheritedNames } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { pickVariables, readCallerVariables } from '../support/processes/inherited-variables.js';
import {
  addCommandSecrets,
  addSecrets,
  addSecretVariables,
  listSecrets,
  type Secret,
} from '../support/secrets/redact.js';
import { listImportedModules } from '../support/typescript/user-modules.js';
import { UserError } from '../support/user-error.js';

/** The value of a switch such as SKIP_AUTH. */
const SWITCH = /^(?:[01]|true|false|yes|no|on|off|none|null)$/i;
/** Any other value is masked everywhere anyway. */
const LOOKS_ORDINARY = /^(?:.{0,5}|[a-z _-]+|\d{1,10})$/is;
const LONG_NUMBER = /^\d{11,}$/;
const MIN_LENGTH = 4;
/** The words of replies and reports that neither the header nor the schema of histories has. */
const OTHER_WORDS =
  'applied refused result timeout balances in_reply_to msg_id pass fail unknown broken <masked password secret token';

function listDeclaredSecrets(): Secret[] {
  return listSecrets().filter(({ name, isWithheld, isCommon }) => name !== undefined && !isWithheld && !isCommon);
}

/** Returns the declared secrets that look like ordinary data, and so are not masked everywhere yet. */
function listAmbiguousSecrets(): Secret[] {
  return listDeclaredSecrets().filter(
    ({ value, isUnambiguous }) => !isUnambiguous && LOOKS_ORDINARY.test(value) && !SWITCH.test(value),
  );
}

/** The files that the run has written by then may have the secret. */
export class UnmaskableSecretError extends UserError {}

function refuseSecret({ name, file = name }: Secret, why: string): never {
  throw new UnmaskableSecretError(
    `the secret in ${file} cannot be masked in histories and reports, because ${why}. Give it a longer value with letters and digits, or keep it from the programs under test.`,
  );
}

/** Has the secrets that look like ordinary data masked everywhere. Throws UnmaskableSecretError for one that cannot be. */
export function protectDeclaredSecrets(scenario: Scenario, header: Header): void {
  const inherited = [...listInheritedNames(scenario), ...(scenario.client?.inheritEnv ?? [])];
  addSecretVariables(pickVariables(readCallerVariables(), inherited));
  for (const { run } of scenario.nodes) if ('command' in run) addCommandSecrets(run.command);
  const ruleFiles = [...(scenario.definition.checkerFiles ?? []), ...listImportedModules()];
  for (const secret of listAmbiguousSecrets()) {
    const why = whyUnmaskable(secret.value, header, ruleFiles);
    if (why === undefined) addSecrets([{ ...secret, isUnambiguous: true }]);
    else if (!secret.mayBeSetting) refuseSecret(secret, why);
  }
}

/**
 * Throws UnmaskableSecretError if a history has a secret. One may be declared only during a run, such as by an outside fault. And a
 * long one of digits is masked in strings, but not where a program has made a number of it.
 */
export function refuseRecordedSecrets(historyPath: string): void {
  const late = listAmbiguousSecrets().filter(({ mayBeSetting }) => !mayBeSetting);
  const numbers = listDeclaredSecrets().filter(({ value, mayBeSetting }) => !mayBeSetting && LONG_NUMBER.test(value));
  if (late.length + numbers.length === 0) return;
  const history = readFileSync(historyPath);
  const number = numbers.find(({ value }) => history.includes(value));
  if (number !== undefined) refuseSecret(number, 'a program has reported it as a number');
  const recorded = late.find(({ value }) => history.includes(JSON.stringify(value).slice(1, -1)));
  if (recorded !== undefined) refuseSecret(recorded, 'it looks like ordinary data, and was set only during the run');
}

function whyUnmaskable(value: string, header: Header, ruleFiles: readonly string[]): string | undefined {
  if (value.length < MIN_LENGTH) return 'it is too short';
  if (/^[\d.-]+$/.test(value)) return 'it is a number';
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/history.schema.json'), 'utf8'));
  const vocabulary = JSON.stringify(
    [{ ...header, scenario: null }, schema, Object.keys(FAULT_KINDS), OTHER_WORDS],
    // Some fields of events are named only in a description.
    (key, part) => (key === 'description' && typeof part === 'string' ? part.match(/`[^`]+`/g) : part),
  );
  if (vocabulary.includes(value)) return 'it also occurs in the names that a history of this system uses';
  // Rules read the masked history, where `role === 'admin'` would never hold.
  const file = ruleFiles.find((one) => existsSync(one) && readFileSync(one, 'utf8').includes(value));
  return file && `it also occurs in ${basename(file)}`;
}
