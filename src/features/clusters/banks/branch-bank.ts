import { BRANCH_CONFIG_SCHEMA } from '../../../banks/branch-bank/config.js';
import { BRANCH_OPERATIONS } from '../../../banks/branch-bank/operations.js';
import { MEMBER_FIELDS } from '../../../history/member-fields.js';
import type { ClientProgram } from '../../../system/clients/operation.js';
import { parseDecision, reflectsAllChanges } from './common/operations.js';
import {
  BALANCE_REPLY,
  DECISION_REPLY,
  exchangeSpecs,
  localEventSpecs,
  type MemberBank,
  moneyPromise,
  REPORTS_CLOCKS,
  reportsWithTx,
} from './common/variant.js';

/** A reply may have a `session`, such as a write set. The client sends it with its next request, to whichever branch. */
function branchOperation(name: 'query' | 'deposit' | 'withdraw'): ClientProgram {
  const { says, arguments: schema, draw } = BRANCH_OPERATIONS[name]!;
  const isRead = name === 'query';
  return {
    says,
    arguments: schema,
    draw,
    readOnly: isRead,
    *program(args, { at, tx, memory }) {
      const request = { type: name, ...(!isRead && { tx }), ...args, ...memory };
      const reply = (yield { ask: [{ to: at, body: request }] })!.body;
      const { type, session, balance } = reply;
      if (type !== `${name}_ok`) return undefined;
      if (session !== undefined) memory.session = session;
      const outcome = isRead ? { result: 'read' } : parseDecision({ result: 'applied', ...reply });
      return outcome && { result: { ...outcome, ...(typeof balance === 'number' && { balance }) } };
    },
  };
}

export function createMemberBranchBank(nodes: string[]): MemberBank {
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
      messages: exchangeSpecs({
        query: BALANCE_REPLY,
        deposit: { properties: DECISION_REPLY.properties },
        withdraw: DECISION_REPLY,
      }),
      events: localEventSpecs({ apply: MEMBER_FIELDS['postings.post'] }),
      changes: { deposit: 1, withdraw: -1 },
      lamportClock: { ticks: [], restart: 'fresh' },
      postings: { post: 'apply' },
      checks: ['lamport-clock', 'read-your-writes', 'replica-agreement', 'exactly-once', 'money-conservation'],
      promises: [{ ...moneyPromise('deposit', 'withdraw'), rules: ['money-conservation/balance'] }],
      evidence: {
        'lamport-clock': REPORTS_CLOCKS,
        'read-your-writes': oneClient,
        'exactly-once': reportsWithTx('each "apply"'),
        'causal-delivery': 'the system file has a section "delivery" and lists the check',
        ...Object.fromEntries(
          otherGuarantees.map((name) => [name, 'the system file lists the check, and only one client writes']),
        ),
      },
    },
  };
}
