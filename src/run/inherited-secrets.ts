/**
 * A secret that a program inherits is masked wherever it occurs, whatever it looks like. That would garble a history in which the
 * same text also means something else, so such a secret is refused before the run.
 */

import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { FAULT_KINDS } from '../history/fault-kinds.js';
import type { Header } from '../history/header.js';
import { listInheritedNames } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { addSecrets, findVariableSecrets } from '../support/redact.js';
import { UserError } from '../support/user-error.js';

/** The value of a switch such as SKIP_AUTH. */
const SWITCH = /^(?:|[01]|true|false|yes|no|on|off|none|null)$/i;
/** Any other value is masked everywhere anyway. */
const LOOKS_ORDINARY = /^(?:.{0,5}|[a-z _-]+|\d{1,10})$/is;
const MIN_LENGTH = 4;
/** The words of replies and reports that neither the header nor the schema of histories has. */
const OTHER_WORDS = 'applied refused result timeout balances in_reply_to msg_id pass fail unknown broken <masked';

/** Registers the secrets under `inheritEnv` that look like ordinary data. Throws UserError for one that cannot be masked. */
export function protectInheritedSecrets(scenario: Scenario, header: Header): void {
  for (const name of [...listInheritedNames(scenario), ...(scenario.client?.inheritEnv ?? [])]) {
    const text = process.env[name] ?? '';
    for (const value of findVariableSecrets(name, text)) {
      // In postgres://app:app@host, the password is public as the user's name.
      if (SWITCH.test(value) || !LOOKS_ORDINARY.test(value) || text.includes(`//${value}:`)) continue;
      const why = whyUnmaskable(value, header, scenario.definition.checkerFiles);
      if (why !== undefined)
        throw new UserError(
          `the secret in ${name} cannot be masked in histories and reports, because ${why}. Give it a longer value with letters and digits, or remove ${name} from inheritEnv.`,
        );
      addSecrets([{ name, value, isInherited: true }]);
    }
  }
}

function whyUnmaskable(value: string, header: Header, checkerFiles: readonly string[] = []): string | undefined {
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
  const file = checkerFiles.find((one) => existsSync(one) && readFileSync(one, 'utf8').includes(value));
  return file && `it also occurs in ${basename(file)}`;
}
