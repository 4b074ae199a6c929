import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'branch-bank/javascript/node.mjs';

export const BRANCH_REQUIREMENT_BUGS: RequirementBugs = {
  'any-size': {
    scenario: 'reference-edge-size-11',
    diff: `
      ${NODE}
      -writes[by] = seq;
      +writes[by.slice(0, 2)] = seq;`,
  },
  'initial-balance': {
    diff: `
      ${NODE}
      -setInterval(retransmit, retransmitMs);
      +balance ||= 1000;
      +setInterval(retransmit, retransmitMs);`,
  },
  'write-id': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, seq] } });
      +transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, kind === 'deposit' ? seq : 1] } });`,
  },
  also: {
    diff: `
      ${NODE}
      -[...Object.entries(seen), ...also].every(([by, seq]) => seq <= (writes[by] ?? 0));
      +[...Object.entries(seen)].every(([by, seq]) => seq <= (writes[by] ?? 0));`,
  },
  'applied-reply': {
    diff: `
      ${NODE}
      -transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, seq] } });
      +transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, seq + 1] } });`,
  },
  refusal: { mutant: 'exact-balance-refused', scenario: 'reference-mistaken-amounts' },
  'invalid-write': {
    scenario: 'reference-edge-invalid',
    diff: `
      ${NODE}
      -type !== 'query' && (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0);
      +type !== 'query' && (!Number.isInteger(amount) || amount <= 0);`,
  },
  'invalid-not-held': {
    diff: `
      ${NODE}
      -if (error) reply(src, body, error);
      +if (error) setInterval(() => hasApplied(body) && reply(src, body, error), 1000);`,
  },
  'any-tx': {
    diff: `
      ${NODE}
      -function handleRequest({ type: kind, tx, amount, request }) {
      +function handleRequest({ type: kind, tx, amount, request }) {
      +if (tx?.length > 64) return { type: 'error', code: 12 };`,
  },
  retry: {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -transaction.response ??= { type: \`\${kind}_ok\`, tx, ...transaction.outcome, ...account() };
      +transaction.response = { type: \`\${kind}_ok\`, tx, ...transaction.outcome, ...account() };`,
  },
  'retry-elsewhere': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [by, seq] } });
      +transactions.set(tx, { kind, amount, outcome: { result: 'applied', write: [id, seq] } });`,
  },
  'reused-tx': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (transaction.kind !== kind || transaction.amount !== amount)
      +if (transaction.amount !== amount)`,
  },
  'every-copy': {
    scenario: 'reference-retry-while-held',
    diff: `
      ${NODE}
      -else waiting.push(arrived);
      +else if (!waiting.some((one) => one.body.tx === body.tx)) waiting.push(arrived);`,
  },
  'request-number': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -event('receive', { clock: tick(body.clock), interface: type, from: src, by, seq, request });
      +event('receive', { clock: tick(body.clock), interface: type, from: src, by, seq });`,
  },
  dump: {
    diff: `
      ${NODE}
      -const version = Object.values(writes).reduce((sum, seq) => sum + seq, 0);
      +const version = Object.values(writes).reduce((sum, seq) => Math.max(sum, seq), 0);`,
  },
  outcome: {
    scenario: 'reference-edge-outcomes',
    diff: `
      ${NODE}
      -const outcomes = { applied: 'applied', refused: 'never' };
      +const outcomes = { applied: 'applied', refused: 'unknown' };`,
  },
  'clock-on-receipt': { mutant: 'clock-without-max' },
  'clock-on-send': { mutant: 'sends-not-counted', scenario: 'reference-mistaken-amounts' },
  'exact-clocks': {
    diff: `
      ${NODE}
      -const tick = (received = 0) => (clock = Math.max(clock, received) + 1);
      +const tick = (received = 0) => (clock = Math.max(clock, received) + 2);`,
  },
  'clockless-peers': {
    diff: `
      ${NODE}
      -event('receive', { clock: tick(body.clock), interface: type, from: src, by, seq, request });
      +event('receive', { clock: tick(body.clock + 0), interface: type, from: src, by, seq, request });`,
  },
  hold: { mutant: 'reads-not-held', scenario: 'reference-must-held-requests' },
  'serve-others': {
    scenario: 'reference-others-served',
    diff: `
      ${NODE}
      -const nextReady = () => waiting.findIndex(({ body }) => hasApplied(body));
      +const nextReady = () => waiting.findIndex(({ body }, i) => hasApplied(body) && (i === 0 || body.by));`,
  },
  'arrival-order': {
    diff: `
      ${NODE}
      -const nextReady = () => waiting.findIndex(({ body }) => hasApplied(body));
      +const nextReady = () => waiting.findLastIndex(({ body }) => hasApplied(body));`,
  },
  dependencies: { mutant: 'own-writes-only', scenario: 'reference-must-replies' },
  'propagated-balance': {
    diff: `
      ${NODE}
      -const message = { type: \`propagate_\${kind}\`, by: id, seq, tx, amount, balance, seen, request };
      +const message = { type: \`propagate_\${kind}\`, by: id, seq, tx, amount, balance: 0, seen, request };`,
  },
  retransmit: { mutant: 'sent-once', scenario: 'reference-long-backlog' },
  'retransmit-interval': {
    diff: `
      ${NODE}
      -setInterval(retransmit, retransmitMs);
      +setInterval(retransmit, (retransmitMs = 100));`,
  },
  duplicates: { mutant: 'duplicates-applied', scenario: 'reference-lost-and-repeated' },
  'buffer-writes': { mutant: 'early-forgotten', scenario: 'reference-overtaken-write' },
  'apply-remote': {
    scenario: 'reference-two-withdraw',
    diff: `
      ${NODE}
      -balance += change;
      +balance = Math.max(0, balance + change);`,
  },
  acknowledgment: {
    diff: `
      ${NODE}
      -return { type: \`\${type}_ok\`, by, seq };
      +return { type: \`\${type}_ok\`, by: id, seq };`,
  },
  'local-events': {
    diff: `
      ${NODE}
      -if (waiting.includes(arrived) && !names.includes(src)) event('hold', { interface: type, from: src });
      +if (!names.includes(src)) event('hold', { interface: type, from: src });`,
  },
  'tolerated-faults': { mutant: 'sent-once', scenario: 'reference-lossy-partition' },
  'clocks-increase': { mutant: 'clock-left-out', scenario: 'reference-mistaken-amounts' },
  'read-your-writes': { mutant: 'reads-not-held', scenario: 'reference-read-waits' },
  'monotonic-reads': { mutant: 'reads-not-held', scenario: 'reference-observed-writes' },
  'monotonic-writes': { mutant: 'deposits-not-held', scenario: 'reference-own-writes' },
  'writes-follow-reads': { mutant: 'deposits-not-held', scenario: 'reference-observed-writes' },
  'causal-order': { mutant: 'applied-on-arrival', scenario: 'reference-overtaken-write' },
  'replicas-agree': { mutant: 'balance-passed-on', scenario: 'reference-own-branch' },
  'exactly-once': { mutant: 'amount-rounded', scenario: 'reference-asked-twice' },
  'money-conserved': {
    scenario: 'reference-mistaken-amounts',
    diff: `
      ${NODE}
      -const account = () => ({ account: 'joint', balance, seen: { ...writes } });
      +const account = () => ({ account: 'joint', balance: balance + 1, seen: { ...writes } });`,
  },
  progress: { mutant: 'numbers-without-branch', scenario: 'reference-held-partition' },
};
