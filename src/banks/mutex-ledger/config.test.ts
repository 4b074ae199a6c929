import { Ajv } from 'ajv';
import { ConfigError } from '../../system/system.js';
import { LEDGER_CONFIG_SCHEMA, resolveLedgerConfig } from './config.js';

const nodes = ['n1', 'n2'];

test('fills in defaults and gives every account a balance', () => {
  expect(resolveLedgerConfig({}, nodes)).toEqual({
    balances: { n1: 10, n2: 10 },
    holdMs: 0,
    hashProfile: 'netstring',
    decimals: 0,
  });
  const given = { initialBalance: { n1: 0, n2: 7 }, holdMs: 5, hashProfile: 'concatenation', decimals: 2 };
  expect(resolveLedgerConfig(given, nodes)).toEqual({
    balances: { n1: 0, n2: 7 },
    holdMs: 5,
    hashProfile: 'concatenation',
    decimals: 2,
  });
});

test.each([
  [{ n1: 1 }, 'initialBalance has no entry for n2', ['initialBalance']],
  [{ n1: 1, n2: 1, n3: 1 }, 'initialBalance refers to the unknown node n3', ['initialBalance', 'n3']],
  [Number.MAX_SAFE_INTEGER, 'the total of all balances is too large', ['initialBalance']],
])('rejects an initialBalance of %j', (initialBalance, message, path) => {
  const attempt = () => resolveLedgerConfig({ initialBalance }, nodes);
  expect(attempt).toThrow(message);
  expect(attempt).toThrow(ConfigError);
  try {
    attempt();
  } catch (error) {
    expect((error as ConfigError).path).toEqual(path);
  }
});

test.each([
  [{}, true],
  [{ initialBalance: { n1: 3 } }, true],
  [{ initialBalance: -1 }, false],
  [{ initialBalance: 0.5 }, false],
  [{ initialBalance: { n1: '3' } }, false],
  [{ holdMs: 60_001 }, false],
  [{ hashProfile: 'none' }, false],
  [{ balance: 3 }, false],
])('the schema validates %j as %p', (config, isValid) => {
  expect(new Ajv({ strict: false }).validate(LEDGER_CONFIG_SCHEMA, config)).toBe(isValid);
});
