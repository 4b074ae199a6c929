import { readFileSync } from 'node:fs';
import { pickVariables, readCallerVariables } from '../../../support/processes/inherited-variables.js';
import { addSecrets, addSecretVariables, findPasswords } from '../../../support/secrets/redact.js';
import type { OutsidePlan } from '../faults/outside-plan.js';

/** The variables that commands and nodes get in addition to those that they inherit. */
export interface OutsideVariables {
  /** Returns all variables, except the entries of `environment` that refer to one that is not set yet. */
  values(): Record<string, string>;
  /** Replaces `$NAME`, `${NAME}` and `$$`. Returns undefined if a variable is not set. */
  expand(text: string): string | undefined;
  /** Reads the file that commands append to. Returns the number of its first malformed line, if any. */
  reload(): number | undefined;
}

const REFERENCE = /\$(?:\$|\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g;

/** Returns the names that a command or a value refers to, also in a form such as `${NAME:-default}`. */
export function listReferencedVariables(text: string): string[] {
  return text.match(/(?<=\$\{?)[A-Za-z_]\w*/g) ?? [];
}

/** A variable in `file` overrides one in the plan, which overrides one in the environment of this process. */
export function createOutsideVariables(
  plan: OutsidePlan,
  builtIn: Record<string, string>,
  file: string,
): OutsideVariables {
  const inherited = readCallerVariables();
  let fromFile: Record<string, string> = {};
  const commands = [plan.setup, plan.teardown, ...Object.values(plan.faults).flatMap(({ begin, end }) => [begin, end])];
  const passwords = commands.flatMap((command) => findPasswords(command?.text ?? ''));
  const referenced = commands.flatMap((command) => listReferencedVariables(command?.text ?? ''));
  addSecretVariables(pickVariables(inherited, referenced));
  addSecrets(passwords.map((value) => ({ value, name: 'an outside command', isIssued: true })));

  function values(): Record<string, string> {
    const declared: Record<string, string> = {};
    for (const [name, text] of Object.entries(plan.environment)) {
      const value = expandWith({ ...inherited, ...declared, ...fromFile, ...builtIn }, text);
      if (value !== undefined) declared[name] = value;
    }
    addSecretVariables({ ...declared, ...fromFile }, true);
    return { ...declared, ...fromFile, ...builtIn };
  }

  return {
    values,
    expand: (text) => expandWith({ ...inherited, ...values() }, text),
    reload() {
      const lines = readIfPresent(file).split('\n');
      const matches = lines.map((line) => /^([A-Za-z_]\w*)=([^\0]*)$/.exec(line));
      fromFile = Object.fromEntries(matches.flatMap((match) => (match === null ? [] : [[match[1], match[2]]])));
      addSecretVariables(values(), true);
      const malformed = lines.findIndex((line, i) => line !== '' && matches[i] === null);
      return malformed < 0 ? undefined : malformed + 1;
    },
  };
}

function expandWith(variables: Record<string, string>, text: string): string | undefined {
  let isComplete = true;
  const expanded = text.replace(REFERENCE, (_, braced?: string, bare?: string) => {
    const name = braced ?? bare;
    if (name === undefined) return '$';
    isComplete &&= Object.hasOwn(variables, name);
    return variables[name] ?? '';
  });
  return isComplete ? expanded : undefined;
}

function readIfPresent(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // A command has removed the file, and with it all its variables.
    return '';
  }
}
