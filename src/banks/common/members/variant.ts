import { BANK_CONFIG_SCHEMA, resolveBankConfig } from '../../bank/config.js';
import { BANK_OPERATIONS } from '../../bank/operations.js';
import { bank } from '../../bank/system.js';
import { BRANCH_CONFIG_SCHEMA } from '../../branch-bank/config.js';
import { initialBalanceSchema, resolveInitialBalances } from '../per-node-config.js';
import type { Group, MessageSpec, SystemSpec } from '../../../history/header.js';
import { MEMBER_FIELDS } from '../../../history/member-fields.js';
import { listShards, type MembersSection } from '../../../runtime/members/api/members.js';
import { ConfigError, type System } from '../../../systems/api/system.js';
import {
  BEGIN_SNAPSHOT_OPERATION,
  branchOperation,
  OWN_BALANCE_OPERATION,
  ownTransferOperation,
  reflectsAllChanges,
} from './operations.js';

/**
 * The course banks for members. A member has a protocol of its own, so each is an open system. Its money is checked from
 * the replies alone, as that of `bank` is, and `evidence` says what its other checks need.
 */

type Fields = Record<string, unknown>;
type MemberBank = Pick<System, 'operations' | 'configSchema' | 'configure' | 'accounts'> &
  Partial<Omit<System, 'spec'>> & { spec: Partial<SystemSpec> };

/** Returns the variant of a course bank for these members, or undefined for any other system. */
export function adaptBankToMembers(base: System | undefined, members: MembersSection): System | undefined {
  if (base === undefined || !Object.hasOwn(MEMBER_BANKS, base.name)) return undefined;
  const nodes = Array.from({ length: members.count ?? 1 }, (_, i) => `n${i + 1}`);
  const { spec, ...system } = MEMBER_BANKS[base.name]!(nodes, members);
  const {
    name,
    says,
    spec: { tolerates },
  } = base;
  const fixed = { name, tolerates, observation: 'balance-only' as const, open: true, background: [] };
  const checks = [...spec.checks!, 'protocol', 'progress'];
  return {
    ...{ name, says, mutants: {}, searchSetups: [{ nodes: nodes.length, anyNode: true }] },
    ...system,
    spec: { ...fixed, messages: {}, events: {}, ...spec, checks },
  };
}

const MEMBER_BANKS: Readonly<Record<string, (nodes: string[], members: MembersSection) => MemberBank>> = {
  'mutex-ledger': createLedger,
  'snapshot-bank': createSnapshotBank,
  'branch-bank': createBranchBank,
  'paxos-bank': createShardedBank,
  'shard-bank': createShardedBank,
};

const { transfer, balance, read } = BANK_OPERATIONS;
const { consistency: CONSISTENCY, accounts: ACCOUNTS, balances: BALANCES } = BANK_CONFIG_SCHEMA.properties;
const [MONEY_PROMISE, ...OTHER_PROMISES] = bank.spec.promises!;
const DECISION = { required: ['result'], properties: { result: { enum: ['applied', 'refused'] } } };
const BALANCE = { required: ['balance'], properties: { balance: { type: 'integer' } } };

/** The checks of `bank` that the consistency level selects. */
const LEVEL_CHECKS = [
  'linearizability',
  'money-conservation',
  'read-your-writes',
  'monotonic-reads',
  'replica-agreement',
];
const LEVELS = { isDefaultCheck: (name: string, config: Fields) => bank.isDefaultCheck!(name, config as never) };
const LEVEL_SPEC = { checkOptions: bank.spec.checkOptions!, totals: bank.spec.totals!, recency: bank.spec.recency! };

const REPORTS_CLOCKS = 'members report "send" and "recv" events with a "clock"';
const withTx = (what: string) => `members report ${what}, with the "tx" of the request`;

/** Returns the specs of requests and their replies, given the schema of each reply. */
function exchanges(replies: Record<string, object>): Record<string, MessageSpec> {
  const entries = Object.entries(replies).flatMap(([type, body]) => [
    [type, { says: `the request ${type}`, from: 'any', to: 'node', body: {} }],
    [
      `${type}_ok`,
      { says: `the reply to ${type}`, from: 'node', to: 'any', answers: type, body: { type: 'object', ...body } },
    ],
  ]);
  return Object.fromEntries(entries);
}

function localEvents(kinds: Record<string, object>): SystemSpec['events'] {
  return Object.fromEntries(Object.entries(kinds).map(([kind, fields]) => [kind, { says: kind, fields }]));
}

function moneyPromise(...by: string[]) {
  return { ...MONEY_PROMISE!, by, evidence: 'the members answer the reads at the end of the run' };
}

/** One account for each member, which only that member reads. */
function ownAccounts(defaultBalance: number, level: string, settings: object = {}) {
  return {
    configSchema: {
      type: 'object',
      additionalProperties: false,
      properties: { initialBalance: initialBalanceSchema(defaultBalance), ...settings },
    },
    configure({ initialBalance = defaultBalance, consistency = level }: Fields, nodes: readonly string[]) {
      const balances = resolveInitialBalances(initialBalance as number, nodes);
      return { initialBalance, balances, consistency: resolveBankConfig({ consistency }).consistency };
    },
    accounts: (config: Fields) => config.balances as Record<string, number>,
    finalRead: {
      operations: ['balance'],
      byAccount: 'balance',
      readersOf: (account: string) => [account],
      comparable: bank.finalRead!.comparable!,
      isComplete: reflectsAllChanges,
    },
  };
}

function createLedger(): MemberBank {
  const accounts = ownAccounts(10, 'serializable', { consistency: { ...CONSISTENCY, default: 'serializable' } });
  return {
    ...accounts,
    ...LEVELS,
    operations: { transfer: ownTransferOperation('transfer'), balance: OWN_BALANCE_OPERATION, read: read! },
    defaultMix: { transfer: 3, balance: 1 },
    finalRead: { ...accounts.finalRead, operations: ['read'] },
    spec: {
      ...LEVEL_SPEC,
      messages: exchanges({ transfer: DECISION, balance: BALANCE, read: { required: ['balances'] } }),
      events: localEvents({ request: {}, enter: {}, leave: {}, block: MEMBER_FIELDS['hashChain.append'] }),
      mutualExclusion: { request: 'request', enter: 'enter', leave: 'leave' },
      lamportClock: { ticks: [] },
      hashChain: { append: 'block', profile: 'opaque' },
      roles: { holder: { gained: 'enter', lost: 'leave' } },
      checks: ['mutual-exclusion', 'lamport-clock', 'hash-chain', 'exactly-once', ...LEVEL_CHECKS],
      promises: [moneyPromise('transfer')],
      evidence: {
        'mutual-exclusion': 'members report the events "enter" and "leave"',
        'lamport-clock': REPORTS_CLOCKS,
        'hash-chain': 'members report each "block", with "prev" and "hash"',
        'replica-agreement':
          'members report each "block", or the system file has the operation "read" and the final reads succeed',
        'exactly-once': withTx('the "from", "to" and "amount" of each "block"'),
      },
    },
  };
}

function createSnapshotBank(): MemberBank {
  const message = (type: string, body: object) => ({ says: type, from: 'node' as const, to: 'node' as const, body });
  return {
    ...ownAccounts(100, 'eventual'),
    operations: {
      send: ownTransferOperation('send'),
      balance: OWN_BALANCE_OPERATION,
      snapshot: BEGIN_SNAPSHOT_OPERATION,
    },
    defaultMix: { send: 8, balance: 1, snapshot: 1 },
    spec: {
      messages: {
        ...exchanges({ send: DECISION, balance: BALANCE, snapshot: {} }),
        transfer: message('transfer', MEMBER_FIELDS['transit.message']),
        marker: message('marker', MEMBER_FIELDS['snapshots.marker']),
      },
      events: localEvents({ record: MEMBER_FIELDS['snapshots.record'], channel: MEMBER_FIELDS['snapshots.channel'] }),
      totals: { read: 'read', transfer: 'send' },
      transit: { message: 'transfer' },
      snapshots: { begin: 'snapshot', marker: 'marker', record: 'record', channel: 'channel', collect: 'collect' },
      checks: ['snapshot-consistency', 'money-conservation', 'vector-clock'],
      promises: [moneyPromise('send')],
      evidence: {
        'snapshot-consistency':
          'members report "record" and "channel", or the adapter returns the snapshot as {balances, channels}',
        'vector-clock': 'members report "send" and "recv" events with a "vclock"',
        'causal-delivery': 'the system file has a section "delivery" and lists the check, and each "recv" has an "id"',
      },
    },
  };
}

function createBranchBank(nodes: string[]): MemberBank {
  const { initialBalance } = BRANCH_CONFIG_SCHEMA.properties;
  const oneClient =
    'no request times out (limits.timeout), and the only client that writes moves between the branches (clients: 1, route: any)';
  // Withdrawals that miss each other can overdraw the account, and the assignment does not say what a branch must do then.
  const setup = { nodes: nodes.length, serialOperations: ['withdraw'] };
  const otherGuarantees = ['monotonic-reads', 'monotonic-writes', 'writes-follow-reads'];
  return {
    configSchema: { type: 'object', additionalProperties: false, properties: { initialBalance } },
    configure: (config) => ({ initialBalance: initialBalance.default, ...config }),
    accounts: (config) => ({ joint: config.initialBalance as number }),
    operations: {
      query: branchOperation('query'),
      deposit: branchOperation('deposit'),
      withdraw: branchOperation('withdraw'),
    },
    finalRead: { operations: ['query'], isComplete: reflectsAllChanges },
    // A balance shows whose writes it reflects only if one client has made them all.
    searchSetups: [
      { ...setup, anyNode: true, clients: 1, weight: 2 },
      { ...setup, clients: 1 },
      { ...setup, anyNode: true },
    ],
    spec: {
      messages: exchanges({ query: BALANCE, deposit: { properties: DECISION.properties }, withdraw: DECISION }),
      events: localEvents({ apply: MEMBER_FIELDS['postings.post'] }),
      changes: { deposit: 1, withdraw: -1 },
      lamportClock: { ticks: [], restart: 'fresh' },
      postings: { post: 'apply' },
      checks: ['lamport-clock', 'read-your-writes', 'replica-agreement', 'exactly-once', 'money-conservation'],
      promises: [{ ...moneyPromise('deposit', 'withdraw'), rules: ['money-conservation/balance'] }],
      evidence: {
        'lamport-clock': REPORTS_CLOCKS,
        'read-your-writes': oneClient,
        'exactly-once': withTx('each "apply"'),
        'causal-delivery': 'the system file has a section "delivery" and lists the check',
        ...Object.fromEntries(
          otherGuarantees.map((name) => [name, 'the system file lists the check, and only one client writes']),
        ),
      },
    },
  };
}

const ACCOUNTS_PER_SHARD = 3;
const SHARDED_BALANCE = 10;

function createShardedBank(nodes: string[], members: MembersSection): MemberBank {
  const shards = Object.entries(listShards(nodes, members) ?? {});
  // A member outside the shards is a router. Any member is then asked for any account.
  const isPlaced = shards.length > 0 && nodes.every((node) => shards.some(([, names]) => names.includes(node)));
  const hasReplicas = shards.length === 0 || shards.some(([, names]) => names.length > 1);
  const numbers = Array.from({ length: ACCOUNTS_PER_SHARD * Math.max(shards.length, 2) }, (_, i) => i + 1);
  const initialBalance = { ...BANK_CONFIG_SCHEMA.properties.initialBalance, default: SHARDED_BALANCE };
  const properties = { accounts: ACCOUNTS, balances: BALANCES, initialBalance, consistency: CONSISTENCY };
  const ownProtocol =
    'the servers were nodes that speak its protocol. Members can report "agree" and "assert" events instead';
  return {
    ...LEVELS,
    configSchema: { type: 'object', additionalProperties: false, properties },
    configure(given) {
      const defaults = given.balances === undefined ? { accounts: numbers, initialBalance: SHARDED_BALANCE } : {};
      const config: Fields = { consistency: 'serializable', ...defaults, ...given };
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
    operations: { transfer: transfer!, balance: balance! },
    defaultMix: { transfer: 3, balance: 1 },
    finalRead: {
      operations: ['balance'],
      byAccount: 'balance',
      comparable: bank.finalRead!.comparable!,
      isComplete: reflectsAllChanges,
    },
    spec: {
      ...LEVEL_SPEC,
      messages: exchanges({ transfer: DECISION, balance: BALANCE }),
      events: localEvents({ post: MEMBER_FIELDS['postings.post'] }),
      postings: { post: 'post' },
      checks: ['exactly-once', ...LEVEL_CHECKS.filter((name) => hasReplicas || name !== 'replica-agreement')],
      promises: [moneyPromise('transfer'), ...OTHER_PROMISES],
      evidence: {
        'exactly-once': withTx('each "post"'),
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
