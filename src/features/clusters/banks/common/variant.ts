import { resolveBankConfig } from '../../../../banks/bank/config.js';
import { bank } from '../../../../banks/bank/system.js';
import { initialBalanceSchema, resolveInitialBalances } from '../../../../banks/common/per-node-config.js';
import type { MessageSpec, SystemSpec } from '../../../../history/header.js';
import type { System } from '../../../../system/system.js';
import type { MembersSection } from '../../adapter/api/members.js';
import { reflectsAllChanges } from './operations.js';

/**
 * The course banks for members. A member has a protocol of its own, so each is an open system. Its money is checked from
 * the replies alone, as that of `bank` is, and `evidence` says what its other checks need.
 */

type Fields = Record<string, unknown>;
export type MemberBank = Pick<System, 'operations' | 'configSchema' | 'configure' | 'accounts'> &
  Partial<Omit<System, 'spec'>> & { spec: Partial<SystemSpec> };

/** Completes the variant of a course bank for these members. */
export function adaptBankToMembers(
  base: Pick<System, 'name' | 'says' | 'spec'>,
  members: MembersSection,
  create: (nodes: string[], members: MembersSection) => MemberBank,
): System {
  const nodes = Array.from({ length: members.count ?? 1 }, (_, i) => `n${i + 1}`);
  const { spec, ...system } = create(nodes, members);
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

export const DECISION_REPLY = { required: ['result'], properties: { result: { enum: ['applied', 'refused'] } } };
export const BALANCE_REPLY = { required: ['balance'], properties: { balance: { type: 'integer' } } };

/** The checks of `bank` that the consistency level selects. */
export const LEVEL_CHECKS = [
  'linearizability',
  'serializability',
  'money-conservation',
  'read-your-writes',
  'monotonic-reads',
  'replica-agreement',
];
export const CHECKS_BY_LEVEL = {
  isDefaultCheck: (name: string, config: Fields) => bank.isDefaultCheck!(name, config as never),
};
export const LEVEL_SPEC = {
  checkOptions: bank.spec.checkOptions!,
  totals: bank.spec.totals!,
  recency: bank.spec.recency!,
};

export const REPORTS_CLOCKS = 'members report "send" and "recv" events with a "clock"';
export const reportsWithTx = (what: string) => `members report ${what}, with the "tx" of the request`;

/** Returns the specs of requests and their replies, given the schema of each reply. */
export function exchangeSpecs(replies: Record<string, object>): Record<string, MessageSpec> {
  const entries = Object.entries(replies).flatMap(([type, body]) => [
    [type, { says: `the request ${type}`, from: 'any', to: 'node', body: {} }],
    [
      `${type}_ok`,
      { says: `the reply to ${type}`, from: 'node', to: 'any', answers: type, body: { type: 'object', ...body } },
    ],
  ]);
  return Object.fromEntries(entries);
}

export function localEventSpecs(kinds: Record<string, object>): SystemSpec['events'] {
  return Object.fromEntries(Object.entries(kinds).map(([kind, fields]) => [kind, { says: kind, fields }]));
}

export function moneyPromise(...by: string[]) {
  return { ...bank.spec.promises![0]!, by, evidence: 'the members answer the reads at the end of the run' };
}

/** One account for each member, which only that member reads. */
export function ownAccounts(defaultBalance: number, level: string, settings: object = {}) {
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
