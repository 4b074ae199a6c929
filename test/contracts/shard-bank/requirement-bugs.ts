import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'shard-bank/javascript/node.mjs';

export const SHARD_REQUIREMENT_BUGS: RequirementBugs = {
  'torn-log': {
    diff: `
      replica.mjs
      -const intact = damaged < 0 ? lines : lines.slice(0, damaged);
      +const intact = lines.filter((line) => line !== '');`,
  },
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
      -if (type === 'transfer') return { type: 'transfer_ok', result: 'applied', tx, legs: details };
      +const legs = details.map((leg) => ({ ...leg, ...accounts.get(leg.account) }));
      +if (type === 'transfer') return { type: 'transfer_ok', result: 'applied', tx, legs };`,
  },
  legs: {
    diff: `
      replica.mjs
      -return { account, previous: version, version: version + 1, balance: balance + change };
      +return { account, previous: 0, version: version + 1, balance: balance + change };`,
  },
  refusal: { mutant: 'exact-balance-refused', scenario: 'reference-must-replies' },
  'lock-conflict': {
    scenario: 'reference-must-votes',
    diff: `
      ${NODE}
      -return { type: 'error', code: 14, text: 'aborted: another transfer had locked an account' };
      +return { type: 'error', code: type === 'transfer' ? 30 : 14 };`,
  },
  'locked-read': { mutant: 'held-item-read', scenario: 'reference-must-votes' },
  'invalid-request': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -return fail(src, body, 12, 'expected valid accounts (one in this cluster), a positive amount and a tx');
      +return fail(src, body, body.type === 'balance' ? 20 : 12, 'invalid request');`,
  },
  'latest-read': { mutant: 'copy-told-as-latest', scenario: 'reference-back-from-absence' },
  'copy-read': {
    scenario: 'reference-must-contacts',
    diff: `
      ${NODE}
      -if (body.read === 'copy') return replyWithBalance(src, body);`,
  },
  'no-quorum': {
    changeReply: (reply) => (reply.code === 11 ? { ...reply, code: 30 } : reply),
    scenario: 'reference-must-contacts',
  },
  'rejected-for-good': { mutant: 'proposed-after-abort', scenario: 'reference-no-majority' },
  vote: {
    scenario: 'reference-must-votes',
    diff: `
      ${NODE}
      -return { type: '2PC-PREPARED', tx, leg: details[0] };
      +return { type: '2PC-PREPARED', tx, leg: { ...details[0], balance: accounts.get(details[0].account).balance } };`,
  },
  'vote-to-abort': {
    diff: `
      ${NODE}
      -return { type: 'error', code: 14, text: 'aborted: another transfer had locked an account' };
      +return { type: 'error', code: type === 'transfer' ? 14 : 22 };`,
  },
  acknowledgment: { mutant: 'acknowledged-before-agreed', scenario: 'reference-in-doubt' },
  'opposite-decision': {
    diff: `
      ${NODE}
      -const matches = type === \`2PC-\${state.toUpperCase()}\`;
      +const matches = true;`,
  },
  'unknown-decision': { mutant: 'commit-unknown-to-old-leader', scenario: 'reference-replaced-contacts' },
  'ask-for-decision': {
    scenario: 'reference-must-termination',
    diff: `
      ${NODE}
      -const inDoubt = paxos.open().filter(({ tx }) => pendingAtLastTick.has(tx));
      +const inDoubt = [];`,
  },
  'pass-on-decision': {
    scenario: 'reference-must-termination',
    diff: `
      ${NODE}
      -if (state === 'commit' || state === 'abort') send(src, { type: \`2PC-\${state.toUpperCase()}\`, ...transferOf(body) });
      +if (state === 'abort') send(src, { type: '2PC-ABORT', ...transferOf(body) });`,
  },
  'abort-unknown': {
    scenario: 'reference-must-termination',
    diff: `
      ${NODE}
      -else if (state === undefined && paxos.isServing()) proposeStep(body); // make sure that it is never prepared here
      +else if (state === undefined) send(src, { type: '2PC-ABORT', ...transferOf(body) });`,
  },
  'in-doubt': { mutant: 'given-up-in-doubt', scenario: 'reference-in-doubt' },
  'contact-leads': {
    scenario: 'reference-must-contacts',
    diff: `
      ${NODE}
      -if (!paxos.isLeaderOrCandidate()) paxos.campaign();
      +if (paxos.ballot()[0] === 0) paxos.campaign();`,
  },
  'tolerated-faults': {
    scenario: 'reference-duplicates',
    diff: `
      paxos.mjs
      -ACK: (src, { accepted: theirs }) => acks?.set(src, theirs).size === quorum && becomeLeader(),
      +ACK: (src, { accepted: theirs }) => (acks ?? new Map([[id, []]])).set(src, theirs).size === quorum && becomeLeader(),`,
  },
  'atomic-commit': { mutant: 'vote-before-agreed', scenario: 'reference-two-nodes' },
  locks: { mutant: 'held-by-two', scenario: 'reference-same-item' },
};
