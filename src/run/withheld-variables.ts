/** Guesses which of the caller's variables a program that did not start has missed. The guess only chooses a hint. */

import { readFileSync, statSync } from 'node:fs';
import type { Scenario } from '../scenario/scenario.js';
import { readCallerVariables } from '../support/processes/inherited-variables.js';
import { joinWithAnd } from '../support/text/format-text.js';
import { testbedOf } from './testbed.js';
import type { ProgramEnvironment } from './testbed-setup.js';

/** Every shell has these, or Touchstone sets them, so a mention of one shows nothing. */
const SHELL_VARIABLE = /^(?:.{0,2}|PATH|(?:OLD)?PWD|SHELL|SHLVL|TERM|LANG|LC_\w+|HOSTNAME|NO_PROXY|no_proxy)$/;
const MAX_NAMES = 5;
const MAX_SOURCE_BYTES = 64 * 2 ** 20;

/** Returns a line to append to an error that quotes the program's `output`, or nothing. It names those in the output, or else those in the sources. */
export function explainWithheldVariables(scenario: Scenario, output: string): string {
  const environment = testbedOf(scenario).setup.describeEnvironment(scenario);
  const withheld = listWithheld(environment);
  const mentioned = withheld.filter((name) => new RegExp(String.raw`\b${name}\b`).test(output));
  const names = (mentioned.length > 0 ? mentioned : findInSources(environment, withheld)).slice(0, MAX_NAMES);
  if (names.length === 0) return '';
  const remedy = environment.adviseOn(`inheritEnv: [${names.join(', ')}]`);
  return `\nTouchstone withheld ${joinWithAnd(names)} of your environment. If the program needs ${names.length > 1 ? 'them' : 'it'}, ${remedy}.`;
}

function listWithheld({ given }: ProgramEnvironment): string[] {
  return Object.keys(readCallerVariables())
    .filter((name) => /^\w+$/.test(name) && !SHELL_VARIABLE.test(name))
    .filter((name) => given.some((variables) => !(name in variables)))
    .sort();
}

function findInSources({ commands, listSources }: ProgramEnvironment, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  // As in `env.NAME`, `$NAME`, `"NAME"` or `{ NAME }`. In a compiled program, a name adjoins other strings.
  const pattern = new RegExp(names.map((name) => (name.includes('_') ? name : String.raw`\b${name}\b`)).join('|'), 'g');
  const texts = [JSON.stringify(commands), ...listSources().map(readSource)];
  const found = new Set(texts.flatMap((text) => text.match(pattern) ?? []));
  return names.filter((name) => found.has(name));
}

function readSource(file: string): string {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= MAX_SOURCE_BYTES ? readFileSync(file, 'latin1') : '';
  } catch {
    return '';
  }
}
