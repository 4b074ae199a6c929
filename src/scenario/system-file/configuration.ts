import { BANK_LEVEL_NAMES } from '../../history/bank-consistency.js';
import type { System } from '../../system/system.js';
import { type GrammarSchema, recordSchema } from '../schema/definitions.js';
import { suggestionField } from '../validate/unknown-name.js';
import type { SystemDocument } from './definition.js';
import { describesLedger, selectChecksByLevel } from './ledger.js';
import { selectModelChecksByLevel } from './model.js';
import type { SystemFileSource } from './source.js';

type Fields = Record<string, unknown>;

const balancesSchema = (allowsDecimals: boolean) => ({
  description: 'The initial balance of each account.',
  type: 'object',
  additionalProperties: { type: allowsDecimals ? 'number' : 'integer', minimum: 0 },
});

/** The settings that the checks of a ledger read. Unlike `bank`, a ledger has no default level. */
const LEDGER_SETTINGS: Record<string, GrammarSchema> = {
  consistency: { enum: Object.keys(BANK_LEVEL_NAMES) },
  negativeBalances: { type: 'boolean' },
};

/** These levels are serializable only in a bank. Elsewhere they allow write skew, which a model would report. */
const LEVELS_WITH_WRITE_SKEW = ['snapshot-isolation', 'repeatable-read'];

const MODEL_SETTINGS: Record<string, GrammarSchema> = {
  consistency: { enum: Object.keys(BANK_LEVEL_NAMES).filter((level) => !LEVELS_WITH_WRITE_SKEW.includes(level)) },
};

/** The keys by which built-in systems choose their accounts. A scenario that sets one overrides the file's `accounts`. */
const ACCOUNT_KEYS = ['balances', 'accounts', 'initialBalance'];

/** Compiles `config` and `accounts`. Keys that the extended system knows go through its own validation and defaults. */
export function compileConfiguration(
  source: SystemFileSource,
  document: SystemDocument,
  base: System | undefined,
): Pick<System, 'configSchema' | 'configure' | 'accounts' | 'isDefaultCheck'> {
  const { config: defaults = {}, accounts } = document;
  const isLedger = describesLedger(document);
  // The protocols with money in transit have integers in their schemas.
  const allowsDecimals = isLedger && document.transit === undefined;
  const { properties: inherited = {} } = (base?.configSchema ?? {}) as { properties?: Record<string, GrammarSchema> };
  const isInherited = (key: string) => Object.hasOwn(inherited, key);
  const pick = (config: Fields, inheritedKeys: boolean) =>
    Object.fromEntries(Object.entries(config).filter(([key]) => isInherited(key) === inheritedKeys));
  const hasModel = document.model !== undefined;
  const known = { ...(isLedger ? LEDGER_SETTINGS : inherited), ...(hasModel && MODEL_SETTINGS) };
  for (const [key, value] of Object.entries(defaults))
    if (Object.hasOwn(known, key)) source.validate(known[key]!, value, ['config', key]);
  if (accounts !== undefined && base !== undefined && !isInherited('balances'))
    source.report({ path: ['accounts'], key: true, message: `${base.name} takes its accounts from "config"` });
  if (accounts?.perNode !== undefined && Object.keys(accounts).length > 1)
    source.report({
      path: ['accounts', 'perNode'],
      key: true,
      message: '"perNode" cannot be combined with named accounts',
    });
  for (const [account, balance] of Object.entries(allowsDecimals ? {} : (accounts ?? {})))
    if (!Number.isInteger(balance))
      source.report({
        path: ['accounts', account],
        message: 'only a ledger with a read of balances and without "transit" may have decimal balances',
        expected: 'an integer, such as an amount in cents',
      });

  const own = Object.entries(pick(defaults, false)).map(([key, value]) => [key, schemaOfDefault(value)]);
  const balancesOf = (nodes: readonly string[]) =>
    accounts?.perNode === undefined ? accounts : Object.fromEntries(nodes.map((node) => [node, accounts.perNode]));
  return {
    ...(isLedger && { isDefaultCheck: selectChecksByLevel(document) }),
    ...(hasModel && { isDefaultCheck: selectModelChecksByLevel(document) }),
    configSchema: recordSchema(
      { ...(accounts && { balances: balancesSchema(allowsDecimals) }), ...Object.fromEntries(own), ...known },
      [],
    ),
    configure(given, nodes) {
      const isOverridden = ACCOUNT_KEYS.some((key) => key in given && (base !== undefined || key === 'balances'));
      // A scenario's `balances` cannot be combined with the other ways to choose accounts.
      const replaced = base !== undefined && 'balances' in given ? ACCOUNT_KEYS : [];
      const kept = Object.fromEntries(Object.entries(defaults).filter(([key]) => !replaced.includes(key)));
      const config = { ...kept, ...(accounts && !isOverridden && { balances: balancesOf(nodes) }), ...given };
      return { ...pick(config, false), ...base?.configure(pick(config, true), nodes) };
    },
    accounts:
      base?.accounts ?? ((config) => (accounts === undefined ? {} : (config.balances as Record<string, number>))),
  };
}

/** Compiles `vary`. Its keys take precedence over those in the setups of an extended system. */
export function compileVariedSettings(
  source: SystemFileSource,
  { vary }: SystemDocument,
  { configSchema, searchSetups }: Pick<System, 'configSchema' | 'searchSetups'>,
): Pick<System, 'searchSettings' | 'searchSetups'> {
  if (vary === undefined) return {};
  const { properties } = configSchema as { properties: Record<string, GrammarSchema> };
  for (const [key, values] of Object.entries(vary)) {
    if (Object.hasOwn(properties, key))
      for (const [index, value] of values.entries()) source.validate(properties[key]!, value, ['vary', key, index]);
    else
      source.report({
        path: ['vary', key],
        key: true,
        message: `there is no setting "${key}"`,
        expected: 'a key that has a default under "config"',
        ...suggestionField(key, Object.keys(properties)),
      });
  }
  const setups = searchSetups?.map(({ config = {}, ...setup }) => ({
    ...setup,
    config: Object.fromEntries(Object.entries(config).filter(([key]) => !Object.hasOwn(vary, key))),
  }));
  return { searchSettings: vary, ...(setups && { searchSetups: setups }) };
}

/** Compiles `nodeCounts`. A search keeps to the usual sizes among them, because large clusters are costly and small ones hide races. */
export function compileNodeCounts(
  source: SystemFileSource,
  { nodeCounts, session, servers }: SystemDocument,
  base: System | undefined,
): Pick<System, 'nodeCounts' | 'searchSetups' | 'edgeSetups'> {
  if (nodeCounts === undefined) return {};
  if (base !== undefined || servers !== undefined) {
    const message = base
      ? `${base.name} says with how many nodes it must work`
      : 'members have "count" and "otherCounts"';
    source.report({ path: ['nodeCounts'], key: true, message, expected: 'no "nodeCounts"' });
    return {};
  }
  const [usual, ...others] = nodeCounts.toSorted((a, b) => Math.abs(a - 3) - Math.abs(b - 3) || b - a);
  const searched = [
    { nodes: usual, weight: 3 },
    ...others.flatMap((nodes) => (nodes <= 5 ? { nodes, weight: 1 / others.length } : [])),
  ];
  return {
    nodeCounts,
    searchSetups: searched.map((setup) => ({ ...setup, anyNode: session !== undefined })),
    edgeSetups: [usual, ...others.sort((a, b) => a - b)].map((nodes) => ({ nodes })),
  };
}

/** A scenario may replace a default with any value of the same type. A default of null allows any value. */
function schemaOfDefault(value: unknown): GrammarSchema {
  return value === null ? {} : { type: Array.isArray(value) ? 'array' : typeof value, default: value };
}
