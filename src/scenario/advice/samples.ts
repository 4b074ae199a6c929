/**
 * An error message about a scenario may show an example of a correct line. This file writes the values in such examples.
 * They use the scenario's own nodes and accounts, so that the user can copy the line.
 */

import { traitsOf } from '../../history/traits.js';
import type { System } from '../../system/system.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { MAX_SCENARIO_NODES } from '../schema/nodes.js';

/** The names that an example may use for an argument whose schema has `format: node` or `format: account`. */
export type SampleNames = Record<'node' | 'account', string[]>;

/** `scenario` has not been validated, so any of its fields may be missing or have the wrong type. */
export function listSampleNames(scenario: Record<string, unknown>, system: System): SampleNames {
  const count = Object(scenario.nodes).count ?? system.spec.members?.count ?? 3;
  const length = Number.isInteger(count) && count > 0 && count <= MAX_SCENARIO_NODES ? count : 3;
  const nodes = Array.from({ length }, (_, i) => `n${traitsOf(system.spec).firstNodeNumber + i}`);
  return { node: nodes, account: listAccounts(system, scenario.config, nodes) };
}

function listAccounts(system: System, config: unknown, nodes: string[]): string[] {
  const { balances, accounts } = Object(config);
  const { properties = {} } = Object(system.configSchema);
  if ('balances' in properties && typeof balances === 'object') return Object.keys(balances ?? {});
  if ('accounts' in properties && Array.isArray(accounts) && typeof accounts[0] === 'string')
    return accounts.map(String);
  try {
    return Object.keys(system.accounts(system.configure({}, nodes), nodes));
  } catch {
    // The system needs settings, or another number of nodes.
    return [];
  }
}

/** Formats the required arguments of an operation that the first node receives. */
export function formatSampleArguments(schema: GrammarSchema, { node, account }: SampleNames): string {
  // An argument that names a node, such as a payee, should differ from the first node. So those are taken from the end.
  return formatSample(schema, { node: node.toReversed(), account: [...account] });
}

/** Formats a value that matches a schema. Each node or account is taken from `unused`, so that two arguments differ. */
export function formatSample(schema: GrammarSchema, unused: Record<string, string[]> = {}): string {
  const { format, required = [], properties = {}, type, minimum = 1, items, anyOf, enum: words } = Object(schema);
  const named = unused[format]?.shift() ?? words?.[0] ?? schema.const;
  if (named !== undefined) return String(named);
  if (anyOf !== undefined) return formatSample(anyOf[0], unused);
  // A transaction's micro-operation, [function, key, value], is the only triple whose schema has no `items`.
  const isMicroOperation = type === 'array' && items === undefined && schema.minItems === 3;
  if (isMicroOperation) return '[r, 1, null]';
  if (type === 'array') {
    const parts: GrammarSchema[] = [items ?? []].flat();
    return `[${parts.map((item) => formatSample(item, unused)).join(', ')}]`;
  }
  if (type === 'object')
    return `{${required.map((key: string) => `${key}: ${formatSample(properties[key] ?? {}, unused)}`).join(', ')}}`;
  if (type === 'string') return 'a';
  return type === 'boolean' ? 'true' : String(Math.max(1, minimum));
}

/** Formats a value as YAML on one line. */
export function formatFlowValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlowValue).join(', ')}]`;
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value).map(([key, part]) => `${key}: ${formatFlowValue(part)}`);
    return `{${entries.join(', ')}}`;
  }
  const isPlain = typeof value === 'string' && /^\w[\w.%/ -]*$/.test(value) && Number.isNaN(Number(value));
  return isPlain ? value : JSON.stringify(value);
}
