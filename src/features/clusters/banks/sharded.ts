import { BANK_CONFIG_SCHEMA, resolveBankConfig } from '../../../banks/bank/config.js';
import { BANK_OPERATIONS } from '../../../banks/bank/operations.js';
import { bank } from '../../../banks/bank/system.js';
import type { Group } from '../../../history/header.js';
import { MEMBER_FIELDS } from '../../../history/member-fields.js';
import { ConfigError } from '../../../system/system.js';
import { listShards, type MembersSection } from '../adapter/api/members.js';
import { reflectsAllChanges } from './common/operations.js';
import {
  BALANCE_REPLY,
  CHECKS_BY_LEVEL,
  DECISION_REPLY,
  exchangeSpecs,
  LEVEL_CHECKS,
  LEVEL_SPEC,
  localEventSpecs,
  type MemberBank,
  moneyPromise,
  reportsWithTx,
} from './common/variant.js';

const ACCOUNTS_PER_SHARD = 3;
const SHARDED_BALANCE = 10;

export function createMemberShardedBank(nodes: string[], members: MembersSection): MemberBank {
  const shards = Object.entries(listShards(nodes, members) ?? {});
  // A member outside the shards is a router. Any member is then asked for any account.
  const isPlaced = shards.length > 0 && nodes.every((node) => shards.some(([, names]) => names.includes(node)));
  const hasReplicas = shards.length === 0 || shards.some(([, names]) => names.length > 1);
  const numbers = Array.from({ length: ACCOUNTS_PER_SHARD * Math.max(shards.length, 2) }, (_, i) => i + 1);
  const initialBalance = { ...BANK_CONFIG_SCHEMA.properties.initialBalance, default: SHARDED_BALANCE };
  const { accounts, balances, consistency } = BANK_CONFIG_SCHEMA.properties;
  const properties = { accounts, balances, initialBalance, consistency };
  const ownProtocol =
    'the servers were nodes that speak its protocol. Members can report "agree" and "assert" events instead';
  return {
    ...CHECKS_BY_LEVEL,
    configSchema: { type: 'object', additionalProperties: false, properties },
    configure(given) {
      const defaults = given.balances === undefined ? { accounts: numbers, initialBalance: SHARDED_BALANCE } : {};
      const config: Record<string, unknown> = { consistency: 'serializable', ...defaults, ...given };
      const resolved = resolveBankConfig(config);
      if (Object.keys(resolved.balances).length < shards.length)
        throw new ConfigError(`each of the ${shards.length} shards needs an account`, ['accounts']);
      return {
        ...config,
        ...resolved,
        ...(isPlaced && { groups: splitAccounts(shards, Object.keys(resolved.balances)) }),
      };
    },
    accounts: (config) => config.balances as Record<string, number>,
    ...(isPlaced && { groups: (config) => config.groups as Record<string, Group> }),
    operations: { transfer: BANK_OPERATIONS.transfer!, balance: BANK_OPERATIONS.balance! },
    defaultMix: { transfer: 3, balance: 1 },
    finalRead: {
      operations: ['balance'],
      byAccount: 'balance',
      comparable: bank.finalRead!.comparable!,
      isComplete: reflectsAllChanges,
    },
    spec: {
      ...LEVEL_SPEC,
      messages: exchangeSpecs({ transfer: DECISION_REPLY, balance: BALANCE_REPLY }),
      events: localEventSpecs({ post: MEMBER_FIELDS['postings.post'] }),
      postings: { post: 'post' },
      checks: ['exactly-once', ...LEVEL_CHECKS.filter((name) => hasReplicas || name !== 'replica-agreement')],
      promises: [moneyPromise('transfer'), ...bank.spec.promises!.slice(1)],
      evidence: {
        'exactly-once': reportsWithTx('each "post"'),
        linearizability: 'reads are never stale, and the system file says so with config: {consistency: linearizable}',
        ...Object.fromEntries(
          ['consensus', 'atomic-commit', 'lock-safety', 'durability'].map((name) => [name, ownProtocol]),
        ),
      },
    },
  };
}

/** Gives each shard an equal range of the accounts, in order. */
function splitAccounts(shards: [string, string[]][], accounts: string[]): Record<string, Group> {
  const startOf = (shard: number) => Math.floor((accounts.length * shard) / shards.length);
  return Object.fromEntries(
    shards.map(([name, nodes], i) => [name, { nodes, accounts: accounts.slice(startOf(i), startOf(i + 1)) }]),
  );
}
