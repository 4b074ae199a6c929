/** Guesses which of the caller's variables a program that did not start has missed. The guess only chooses a hint. */

import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { listMemberGroups } from '../features/clusters/adapter/api/members.js';
import { membersOf } from '../features/clusters/members/section.js';
import { outsideOf } from '../features/clusters/outside/section.js';
import { listProgramSources } from '../features/simulators/native/native-inputs.js';
import type { Scenario } from '../scenario/scenario.js';
import { joinWithAnd } from '../support/format-text.js';
import { inheritForMember, inheritForNode, readCallerVariables } from '../support/inherited-variables.js';

/** Every shell has these, or Touchstone sets them, so a mention of one shows nothing. */
const SHELL_VARIABLE = /^(?:.{0,2}|PATH|(?:OLD)?PWD|SHELL|SHLVL|TERM|LANG|LC_\w+|HOSTNAME|NO_PROXY|no_proxy)$/;
const MAX_NAMES = 5;
const MAX_SOURCE_BYTES = 64 * 2 ** 20;

/** Returns a line to append to an error that quotes the program's `output`, or nothing. It names those in the output, or else those in the sources. */
export function explainWithheldVariables(scenario: Scenario, output: string): string {
  const withheld = listWithheld(scenario);
  const mentioned = withheld.filter((name) => new RegExp(String.raw`\b${name}\b`).test(output));
  const names = (mentioned.length > 0 ? mentioned : findInSources(scenario, withheld)).slice(0, MAX_NAMES);
  if (names.length === 0) return '';
  const list = `inheritEnv: [${names.join(', ')}]`;
  const remedy = membersOf(scenario)
    ? `set a value for the test under members.env, or pass yours with "${list}" under "members"`
    : `add "${list}" beside its command, under "nodes.run" in the scenario or "node" in the system file`;
  return `\nTouchstone withheld ${joinWithAnd(names)} of your environment. If the program needs ${names.length > 1 ? 'them' : 'it'}, ${remedy}.`;
}

function listWithheld(scenario: Scenario): string[] {
  const section = membersOf(scenario)?.members;
  const given: Record<string, unknown>[] = section
    ? [Object.assign(inheritForMember(section.inheritEnv), ...listMemberGroups(section).map(({ group }) => group.env))]
    : scenario.nodes.flatMap(({ run }) => ('command' in run ? [inheritForNode(run.inheritEnv)] : []));
  return Object.keys(readCallerVariables())
    .filter((name) => /^\w+$/.test(name) && !SHELL_VARIABLE.test(name))
    .filter((name) => given.some((variables) => !(name in variables)) && !outsideOf(scenario)?.environment[name])
    .sort();
}

function findInSources(scenario: Scenario, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  // As in `env.NAME`, `$NAME`, `"NAME"` or `{ NAME }`. In a compiled program, a name adjoins other strings.
  const pattern = new RegExp(names.map((name) => (name.includes('_') ? name : String.raw`\b${name}\b`)).join('|'), 'g');
  const commands = membersOf(scenario)
    ? listMemberGroups(membersOf(scenario)!.members).map(({ group }) => [group.command, group.install, group.migrate])
    : scenario.nodes.map(({ run }) => 'command' in run && run.command);
  const setup = outsideOf(scenario)?.setup;
  const scripts = setup?.text.split(/\s+/).map((word) => resolve(setup.folder, word)) ?? [];
  const texts = [JSON.stringify(commands), ...[...listProgramSources(scenario), ...scripts].map(readSource)];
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
