/**
 * Puts the secrets back into a saved scenario. Its requests and settings go to the user's programs, so they get only the secrets that
 * the user's files define or list under `inheritEnv`. A history or a job may come from anyone, so its own list does not count.
 */

import { listSecrets, type Secret } from '../support/secrets/redact.js';
import { restorePlaceholders } from '../support/secrets/secret-placeholders.js';
import type { System } from '../system/system.js';
import type { ScenarioDocument } from './document.js';
import { SECTIONS } from './section.js';
import type { YamlMap, YamlNode } from './yaml/tree.js';

interface TextOrigin {
  system: System | undefined;
  /** Only a file is rejected for a placeholder that stays. A history must open for `check` without its secrets. */
  isFile: boolean;
  isOwnText: boolean | undefined;
}

export function fillPlaceholders(
  document: ScenarioDocument,
  tree: YamlMap,
  { system, isFile, isOwnText }: TextOrigin,
): YamlMap {
  const nodes = isFile ? Object(document.value.nodes) : {};
  const runs = [nodes, ...Object.values(nodes)].map((node) => Object(node).run);
  const listed = [system?.node, system, ...runs].flatMap((one) => Object(one).inheritEnv ?? []);
  const named = listSecrets().filter(({ name, isWithheld }) => isOwnText || !isWithheld || listed.includes(name));

  function fillText(text: string, offset: number, secrets: readonly Secret[]): string {
    return restorePlaceholders(text, secrets, (label) => {
      if (isFile)
        document.reportAt(offset, {
          message: `the secret ${label} was removed when this file was saved`,
          expected: 'its value here, or a variable of that name that is set and listed under inheritEnv',
        });
    });
  }

  function fill(node: YamlNode, secrets: readonly Secret[]): YamlNode {
    if (node.kind === 'scalar')
      return typeof node.value === 'string' ? { ...node, value: fillText(node.value, node.start, secrets) } : node;
    if (node.kind === 'list') return { ...node, items: node.items.map((item) => fill(item, secrets)) };
    const entries = [...node.entries].map(([name, { key, value }]) => {
      // A command gets the secrets that its text names. Those of a history or a job are never run.
      const isCommand = node === tree && (name === 'nodes' || SECTIONS[name]?.hasCommands);
      return [fillText(name, key, secrets), { key, value: fill(value, isCommand ? listSecrets() : secrets) }] as const;
    });
    return { ...node, entries: new Map(entries) };
  }

  return fill(tree, named) as YamlMap;
}
