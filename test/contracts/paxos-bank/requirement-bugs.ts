import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'paxos-bank/javascript/node.mjs';

/** These break the sentences that shard-bank shares. */
const SHARED_BUGS: RequirementBugs = {
  'restored-events': { mutant: 'checkpoint-without-balances', scenario: 'reference-long-absence' },
  'failed-sync': { mutant: 'sync-asked-again', scenario: 'reference-must-disk-faults' },
  'sync-recovered': {
    diff: `
      replica.mjs
      -fsyncSync(log); // the previous incarnation may have been killed during a write`,
  },
  'full-disk': {
    diff: `
      replica.mjs
      -return { recovered, write: (...record) => writeSync(log, logLine(JSON.stringify(record))) };
      +const write = (...record) => {
      +  try { writeSync(log, logLine(JSON.stringify(record))); } catch (error) { if (error.code !== 'ENOSPC') throw error; }
      +};
      +return { recovered, write };`,
  },
  'any-size': {
    scenario: 'reference-must-many-accounts',
    diff: `
      replica.mjs
      -for (let account = first; account <= last; account++) groupByAccount.set(String(account), name);
      +for (let account = first; account <= Math.min(last, first + 999); account++) groupByAccount.set(String(account), name);`,
  },
  'initial-balance': {
    diff: `
      replica.mjs
      -for (const account of own) accounts.set(account, { version: 0, balance: config.initialBalance });
      +for (const account of own) accounts.set(account, { version: 0, balance: config.initialBalance || 10 });`,
  },
  'held-changes': {
    scenario: 'reference-must-locks',
    diff: `
      replica.mjs
      -reply(src, body, { type: 'dump_ok', accounts: rest.slice(0, 1000), more: rest.length > 1000, held });
      +reply(src, body, { type: 'dump_ok', accounts: rest.slice(0, 1000), more: rest.length > 1000, held: [] });`,
  },
  outcome: {
    diff: `
      replica.mjs
      -const outcome = { commit: 'applied', abort: 'never' }[stateOf(body.tx)] ?? 'unknown';
      +const outcome = { commit: 'applied' }[stateOf(body.tx)] ?? 'unknown';`,
  },
  'one-value': { mutant: 'numbers-used-again', scenario: 'reference-inherited-balance' },
  promise: { mutant: 'acceptances-concealed', scenario: 'reference-inherited-balance' },
  'elected-by-quorum': { mutant: 'elected-by-half', scenario: 'reference-coordinator-falls' },
  'new-view': { mutant: 'lowest-ballot-wins', scenario: 'reference-highest-ballot' },
  'no-ops': { mutant: 'gaps-left-open', scenario: 'reference-lost-proposal' },
  'serve-after-view': { mutant: 'refused-by-old-balance', scenario: 'reference-inherited-balance' },
  'chosen-by-quorum': { mutant: 'majority-of-three', scenario: 'reference-large-clusters' },
  'slot-order': { mutant: 'gaps-passed-over', scenario: 'reference-must-slot-order' },
  'wait-for-decision': {
    diff: `
      paxos.mjs
      -return Object.values(entry?.value?.on ?? {}).some((number) => open.has(number)) ? undefined : entry;
      +return entry;`,
  },
  'skip-stale-entry': {
    diff: `
      paxos.mjs
      -if (Object.entries(value.on).some(([account, before]) => (changedBy.get(account) ?? 0) !== before)) return;`,
  },
  'catch-up': { mutant: 'never-caught-up', scenario: 'reference-inherited-balance' },
  'log-values': {
    diff: `
      paxos.mjs
      -if (value.prepares) open.set(number, value);
      +if (value.prepares === 1) open.set(number, value);
      ${NODE}
      -const flags = wouldOverdraw(transfer) ? { never: 'allowed' } : 'clusters' in transfer ? { prepares: true } : {};
      +const flags = wouldOverdraw(transfer) ? { never: 'allowed' } : 'clusters' in transfer ? { prepares: 1 } : {};`,
  },
  'refusal-in-on': {
    diff: `
      paxos.mjs
      -for (const account of Object.keys(value.on)) changedBy.set(account, number);
      +if (!value.never) for (const account of Object.keys(value.on)) changedBy.set(account, number);`,
  },
  'posts-after-restart': { mutant: 'checkpoint-on-top', scenario: 'reference-cluster-restart' },
  'durable-votes': { mutant: 'vote-before-sync', scenario: 'reference-paused-leader' },
  'money-conserved': { mutant: 'twice-on-backups', scenario: 'reference-payments' },
  'exactly-once': { mutant: 'answered-before-agreed', scenario: 'reference-one-node' },
  'replicas-agree': { mutant: 'commit-on-leader-only', scenario: 'reference-payments' },
  serializable: { mutant: 'held-money-read', scenario: 'reference-own-writes' },
  progress: { mutant: 'window-never-moves', scenario: 'reference-one-node' },
};

const MIGRATION_BUGS: RequirementBugs = {
  'migration-atomic': { mutant: 'served-before-commit', scenario: 'reference-migration-lost-vote' },
  'migration-state': { mutant: 'version-reset', scenario: 'reference-migration-stale-client' },
  'single-owner': { mutant: 'source-keeps-account', scenario: 'reference-migration-stale-client' },
  'migration-retry': {
    changeReply: (reply, { type }) => (type === 'outcome' ? { ...reply, outcome: 'unknown' } : reply),
    scenario: 'reference-must-migration-replies',
  },
  'migration-aborted': {
    changeReply: (reply) => (reply.code === 14 ? { ...reply, owners: {} } : reply),
    scenario: 'reference-must-migration-replies',
  },
  'invalid-migration': { changeReply: (reply) => (reply.code === 12 ? { ...reply, code: 14 } : reply) },
  redirect: {
    changeReply: (reply) => (reply.code === 11 ? { ...reply, owners: {} } : reply),
    scenario: 'reference-must-migration-replies',
  },
  freeze: { mutant: 'write-while-frozen', scenario: 'reference-migration-lost-vote' },
  'migration-commit': { mutant: 'commit-installs-again', scenario: 'reference-migration-repeated-commit' },
  rollback: { mutant: 'rollback-keeps-copies', scenario: 'reference-migration-rollback' },
  'migration-checkpoint': { mutant: 'checkpoint-without-moves', scenario: 'reference-migration-checkpoint' },
  'outcomes-move': { mutant: 'outcomes-left-behind', scenario: 'reference-migration-retried-transfer' },
};

export const PAXOS_REQUIREMENT_BUGS: RequirementBugs = {
  ...SHARED_BUGS,
  'damaged-log': {
    scenario: 'reference-must-disk-faults',
    diff: `
      replica.mjs
      -const intact = damaged < 0 ? lines : lines.slice(0, damaged);
      +const intact = lines.filter((line) => line !== '');`,
  },
  ...MIGRATION_BUGS,
  'any-tx': {
    diff: `
      replica.mjs
      -return hasValidAccounts && typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
      +return hasValidAccounts && /^[a-z0-9-]+$/.test(tx) && Number.isInteger(amount) && amount > 0;`,
  },
  retry: {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (['commit', 'abort'].includes(stateOf(tx))) replyWithOutcome(request);
      +if (['commit', 'abort'].includes(stateOf(tx))) fail(request, 14, 'duplicate');`,
  },
  legs: {
    diff: `
      replica.mjs
      -return { account, previous: version, version: version + 1, balance: balance + change };
      +return { account, previous: 0, version: version + 1, balance: balance + change };`,
  },
  refusal: { mutant: 'exact-balance-refused', scenario: 'reference-must-replies' },
  'aborted-transfer': {
    scenario: 'reference-must-locks',
    diff: `
      ${NODE}
      -else if (details === undefined) fail(request, 14, 'aborted: the other cluster did not vote to commit');
      +else if (details === undefined) fail(request, 30, 'aborted');`,
  },
  'lock-conflict': {
    diff: `
      ${NODE}
      -else fail(request, 30, 'another transfer has locked an account');
      +else fail(request, 11, 'another transfer has locked an account');`,
  },
  'no-leader': {
    diff: `
      ${NODE}
      -if (forwardedBy !== undefined || leader === '' || leader === id) return fail(request, 11, 'no leader is known');
      +if (forwardedBy !== undefined || leader === '' || leader === id) return fail(request, 30, 'no leader is known');`,
  },
  'invalid-transfer': {
    scenario: 'reference-must-replies',
    diff: `
      replica.mjs
      -const hasValidAccounts = from !== to && groupByAccount.has(from) && groupByAccount.has(to);
      +const hasValidAccounts = groupByAccount.has(from) && groupByAccount.has(to);`,
  },
  'linearizable-read': { mutant: 'read-unconfirmed', scenario: 'reference-replaced-reader' },
  'own-writes-read': {
    scenario: 'reference-lagging-follower',
    diff: `
      ${NODE}
      -const isNewEnough = body.read === 'own-writes' && accounts.get(body.account).version >= body.since;
      +const isNewEnough = body.read === 'own-writes';`,
  },
  'eventual-read': {
    diff: `
      ${NODE}
      -if (body.read === 'eventual' || isNewEnough) return replyWithBalance(request);
      +if (isNewEnough) return replyWithBalance(request);`,
  },
  'hidden-holds': { mutant: 'held-money-read', scenario: 'reference-must-locks' },
  'foreign-balance': {
    changeReply: (reply, { type, account }) =>
      type === 'balance' && reply.code === 12
        ? { type: 'balance_ok', result: 'read', account, version: 0, balance: 10 }
        : reply,
  },
  'foreign-read': {
    diff: `
      ${NODE}
      -return fail(request, 12, 'expected valid accounts (the sender in this cluster), a positive amount and a tx');
      +return fail(request, body.type === 'balance' ? 20 : 12, 'invalid request');`,
  },
  forwarding: {
    scenario: 'reference-must-followers',
    diff: `
      ${NODE}
      -if (forwardedBy !== undefined || leader === '' || leader === id) return fail(request, 11, 'no leader is known');
      +return fail(request, 11, 'not the leader');`,
  },
  'forward-once': {
    diff: `
      paxos.mjs
      -persist('recordRequest', { client, msgId });`,
  },
  'election-timeout': {
    diff: `
      paxos.mjs
      -deadline = performance.now() + patienceMs * (1 + Math.random()); // a leader resets it when a quorum replies
      +deadline = performance.now() + 2 * heartbeatMs * (1 + Math.random());`,
  },
  'step-down': {
    diff: `
      paxos.mjs
      -if (leader !== id) resetDeadline(); // a leader that hears only itself must time out
      +resetDeadline();`,
  },
  locks: { mutant: 'held-by-two', scenario: 'reference-opposite-payments' },
  'same-terms': { mutant: 'other-amount-prepared', scenario: 'reference-opposite-payments' },
  vote: { mutant: 'credited-when-asked', scenario: 'reference-payments' },
  'vote-to-abort': { mutant: 'refused-past-the-log', scenario: 'reference-lost-refusal' },
  decision: { mutant: 'given-up-past-the-log', scenario: 'reference-late-vote' },
  'participant-decision': { mutant: 'aborted-by-participant', scenario: 'reference-coordinator-falls' },
  'repeat-vote': {
    scenario: 'reference-peer-sparse',
    diff: `
      ${NODE}
      -if (!accounts.has(transfer.from)) sendToOtherCluster(transfer, '2PC-PREPARED');
      +if (!accounts.has(transfer.from)) continue;`,
  },
  'unknown-transfer': {
    diff: `
      ${NODE}
      -else if (!paxos.inProgress().some((other) => other.tx === tx)) refuse(); // make sure that it is never prepared`,
  },
  'tolerated-faults': {
    scenario: 'reference-duplicates',
    diff: `
      ${NODE}
      -if (forwarded.delete(\`\${body.to} \${body.answers}\`)) reply(body.to, { msg_id: body.answers }, body.answer);
      +if (!forwarded.delete(\`\${body.to} \${body.answers}\`)) throw new Error('unexpected ANSWER');
      +reply(body.to, { msg_id: body.answers }, body.answer);`,
  },
  'atomic-commit': { mutant: 'abort-told-as-commit', scenario: 'reference-late-vote' },
};
