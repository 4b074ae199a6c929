import { BANK_LEVEL_NAMES, type BankLevel, bankLevelOf } from '../../history/bank-consistency.js';
import { ConfigError } from '../../system/system.js';

/** The configuration that every node receives in `init`. */
export interface BankConfig {
  /** The initial balance of every account, in minor units. */
  balances: Record<string, number>;
  consistency: BankLevel;
  /** Whether a transfer may overdraw its source. No transfer may then be refused. */
  negativeBalances?: boolean;
  /** The user's own settings. */
  node?: Record<string, unknown>;
}

/** With amounts of 1 to 10, these bring both applied and refused transfers, and conflicts between them. */
const DEFAULT_ACCOUNTS = 5;
const DEFAULT_BALANCE = 20;

/** A reply to `read` lists every account, and must fit into one message. */
const MAX_ACCOUNTS = 10_000;

const MONEY = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER };

/** JSON Schema of `config` in a scenario. */
export const BANK_CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    accounts: {
      description: 'The number of accounts, which are named a1, a2 and so on, or a list of names.',
      anyOf: [
        { type: 'integer', minimum: 2, maximum: MAX_ACCOUNTS },
        { type: 'array', minItems: 2, maxItems: MAX_ACCOUNTS, items: { type: ['string', 'integer'] } },
      ],
      default: DEFAULT_ACCOUNTS,
    },
    initialBalance: {
      description: 'The initial balance of each account, in minor units.',
      ...MONEY,
      default: DEFAULT_BALANCE,
    },
    balances: {
      description: 'The initial balances by account. Replaces accounts and initialBalance.',
      type: 'object',
      additionalProperties: MONEY,
    },
    consistency: {
      description: 'The consistency level that the bank guarantees. It selects the default checks.',
      enum: Object.keys(BANK_LEVEL_NAMES),
      default: 'linearizable',
    },
    negativeBalances: {
      description: 'Whether a transfer may overdraw its source. The bank must then refuse no transfer.',
      type: 'boolean',
      default: false,
    },
    node: { description: 'Your own settings. Nodes receive them unchanged, as config.node in init.', type: 'object' },
  },
};

/** Fills in defaults and resolves the balances. Throws ConfigError. */
export function resolveBankConfig(config: Record<string, unknown>): BankConfig {
  const { accounts: _accounts, initialBalance: _initialBalance, ...rest } = config;
  const balances = resolveBalances(config);
  const key = config.balances === undefined ? 'initialBalance' : 'balances';
  if (!Number.isSafeInteger(2 * Object.values(balances).reduce((sum, balance) => sum + balance, 0)))
    throw new ConfigError('the total of all balances is too large to check exactly: keep it below 2^52', [key]);
  return { ...rest, balances, consistency: bankLevelOf(config) };
}

function resolveBalances(config: Record<string, unknown>): Record<string, number> {
  const { accounts = DEFAULT_ACCOUNTS, initialBalance = DEFAULT_BALANCE, balances } = config;
  if (balances !== undefined) {
    const conflict = ['accounts', 'initialBalance'].find((key) => config[key] !== undefined);
    if (conflict !== undefined)
      throw new ConfigError(`balances already lists the accounts and their balances: remove ${conflict}`, [conflict]);
    if (Object.keys(balances as object).length < 2)
      throw new ConfigError('a transfer needs two accounts: list at least two', ['balances']);
    return balances as Record<string, number>;
  }
  const names = Array.isArray(accounts)
    ? accounts.map(String)
    : Array.from({ length: accounts as number }, (_, index) => `a${index + 1}`);
  const lastIndexes = new Map(names.map((name, index) => [name, index]));
  const repeated = names.findIndex((name, index) => lastIndexes.get(name) !== index);
  if (repeated >= 0) throw new ConfigError(`the account ${names[repeated]} is listed twice`, ['accounts', repeated]);
  return Object.fromEntries(names.map((name) => [name, initialBalance as number]));
}
