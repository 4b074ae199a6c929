import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'mutex-ledger/javascript/node.mjs';

/** These break the node protocol, which all banks share. */
const PROTOCOL_BUGS: RequirementBugs = {
  'no-exit': {
    scenario: 'reference-edge-long-run',
    diff: `
      ${NODE}
      -outcomes.set(block.tx, 'applied');
      +if (outcomes.set(block.tx, 'applied').size > 128) throw new RangeError('the table is full');`,
  },
  // A node that has never started may only be slow, so it is accused only after a restart.
  'within-limits': {
    faults: [{ at: '0ms', for: '10ms', crash: 'n1' }],
    diff: `
      ${NODE}
      -return { type: 'init_ok' };
      +const { existsSync, writeFileSync } = process.getBuiltinModule('node:fs');
      +const marker = process.env.TOUCHSTONE_DATA_DIR + '/started';
      +if (existsSync(marker)) return undefined;
      +writeFileSync(marker, 'yes', { flush: true });
      +return { type: 'init_ok' };`,
  },
  'json-messages': {
    diff: `
      link.mjs
      -broker.publish(subject, JSON.stringify(content), { headers: orderHeaders });
      +broker.publish(subject, JSON.stringify(content).slice(0, 250), { headers: orderHeaders });`,
  },
  'well-formed': {
    diff: `
      ${NODE}
      -broadcast({ type: 'RELEASE', request });
      +broadcast({ type: 'RELEASE' });`,
  },
  'reply-id': { mutant: 'reply-misaddressed' },
  'one-answer': {
    diff: `
      ${NODE}
      -for (const [src, body] of transfer.requests) reply(src, body, transfer.response);
      +for (const [src, body] of transfer.requests) reply(src, body, transfer.response);
      +for (const [src, body] of transfer.requests) reply(src, body, { type: 'error', code: 14 });`,
  },
  'true-envelope': {
    diff: `
      link.mjs
      -publish(\`\${out}.\${dest}\`, { src: id, dest, body: { ...body, msg_id: ++msgId } });
      +publish(\`\${out}.\${dest}\`, { src: 'n1', dest, body: { ...body, msg_id: ++msgId } });`,
  },
  'large-integers': {
    diff: `
      ${NODE}
      -table.set(account, { version: version + 1, balance: balance + change });
      +table.set(account, { version: version + 1, balance: (balance + change) | 0 });`,
  },
  'unknown-fields': {
    diff: `
      ${NODE}
      -const { tx, to, amount } = body;
      +const { tx, to, amount } = Object.keys(body).length > 5 ? {} : body;`,
  },
  'no-time-travel': {
    diff: `
      ${NODE}
      -balance: () => ({ type: 'balance_ok', result: 'read', account: id, ...table.get(id) }),
      +balance: () => ({ type: 'balance_ok', result: 'read', account: id, version: 0, balance: config.balances[id] }),`,
  },
  'unknown-type': {
    diff: `
      ${NODE}
      -const isKnown = Object.hasOwn(REQUEST_HANDLERS, body.type);
      +const isKnown = true;`,
  },
  'malformed-request': {
    diff: `
      ${NODE}
      -const isValid = typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
      +if (tx === '') return { type: 'error', code: 14, text: 'no tx' };
      +const isValid = typeof tx === 'string' && Number.isInteger(amount) && amount > 0;`,
  },
  'definite-errors': { mutant: 'false-failure' },
  'init-once': {
    diff: `
      ${NODE}
      -if (names.length === 0) {
      +if (names.length > 0) return undefined;
      +{`,
  },
  'true-evidence': {
    diff: `
      link.mjs
      -consumed.upTo = Number(delivery.headers.get('Ts-Delivery'));
      +consumed.upTo = Number(delivery.headers.get('Ts-Delivery')) + 1;`,
  },
  'dump-after': {
    diff: `
      ${NODE}
      -dump(_, { after = '' }) {
      +dump(_, _body, after = '') {`,
  },
  'outcome-truthful': { mutant: 'outcome-guessed', scenario: 'reference-lost-requests' },
  'dump-complete': {
    diff: `
      ${NODE}
      -return { type: 'dump_ok', accounts, more: false };
      +return { type: 'dump_ok', accounts: accounts.filter(({ version }) => version > 0), more: false };`,
  },
};

export const LEDGER_REQUIREMENT_BUGS: RequirementBugs = {
  ...PROTOCOL_BUGS,
  'any-size': {
    scenario: 'reference-edge-size-11',
    diff: `
      ${NODE}
      -queue.set(src, body.stamp);
      +queue.set(src.slice(0, 2), body.stamp);`,
  },
  'initial-balance': {
    diff: `
      ${NODE}
      -for (const [name, balance] of Object.entries(config.balances)) table.set(name, { version: 0, balance });
      +for (const [name, balance] of Object.entries(config.balances)) table.set(name, { version: 0, balance: balance || 10 });`,
  },
  legs: {
    diff: `
      ${NODE}
      -const legs = append(block);
      +const legs = append(block).reverse();`,
  },
  refusal: { mutant: 'exact-balance-refused', scenario: 'reference-mistaken-transfers' },
  'invalid-transfer': {
    diff: `
      ${NODE}
      -if (!isValid || to === id || !names.includes(to)) return { type: 'error', code: 12, text: 'invalid transfer' };
      +if (!isValid || to === id || !names.includes(to)) return { type: 'error', code: 14, text: 'invalid transfer' };`,
  },
  'any-tx': {
    diff: `
      ${NODE}
      -const { tx, to, amount } = body;
      +const { to, amount } = body;
      +const tx = body.tx.toLowerCase();`,
  },
  retry: {
    diff: `
      ${NODE}
      -backlog.push(tx);
      +backlog.push(tx);
      +if (transfers.size > 256) transfers.delete(transfers.keys().next().value);`,
  },
  'reused-tx': {
    diff: `
      ${NODE}
      -if (transfer.to !== to || transfer.amount !== amount)
      +if (transfer.amount !== amount)`,
  },
  'foreign-tx': {
    diff: `
      ${NODE}
      -if (outcomes.has(tx)) return { type: 'error', code: 30, text: \`another account has already used tx \${tx}\` };
      +if (outcomes.has(tx)) return { type: 'error', code: 12 };`,
  },
  'queued-transfers': {
    diff: `
      ${NODE}
      -if (!transfers.has(tx)) {
      +if (current !== undefined) return { type: 'error', code: 11 };
      +if (!transfers.has(tx)) {`,
  },
  'local-balance': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -balance: () => ({ type: 'balance_ok', result: 'read', account: id, ...table.get(id) }),
      +balance: () => (current ? { type: 'error', code: 11 } : { type: 'balance_ok', result: 'read', account: id, ...table.get(id) }),`,
  },
  outcome: {
    diff: `
      ${NODE}
      -outcome: (_, { tx }) => ({ type: 'outcome_ok', tx, outcome: outcomes.get(tx) ?? 'unknown' }),
      +outcome: (_, { tx }) => ({ type: 'outcome_ok', tx, outcome: 'unknown' }),`,
  },
  'queue-order': { mutant: 'node-before-stamp' },
  'clock-on-receipt': { mutant: 'clock-without-max' },
  'clockless-peers': {
    diff: `
      ${NODE}
      -tick(body.clock ?? body.stamp ?? 0);
      +tick(body.clock);`,
  },
  enter: { mutant: 'stale-replies' },
  'hold-time': {
    diff: `
      ${NODE}
      -setTimeout(decideAndLeave, config.holdMs);
      +setTimeout(decideAndLeave, 0);`,
  },
  release: { mutant: 'abort-tells-nobody' },
  'verify-block': {
    diff: `
      ${NODE}
      -const isValid = next.height === height + 1 && next.prev === head && next.hash === hashOf(next);
      +const isValid = next.height === height + 1 && next.prev === head;`,
  },
  'reject-block': {
    diff: `
      ${NODE}
      -const isValid = next.height === height + 1 && next.prev === head && next.hash === hashOf(next);
      +const isValid = next.prev === head && next.hash === hashOf(next);`,
  },
  'reject-event': {
    diff: `
      ${NODE}
      -early.set(Math.max(block.height, height + 1), block);
      +early.set(block.height, block);`,
  },
  'exact-clocks': {
    diff: `
      ${NODE}
      -tick(body.clock ?? body.stamp ?? 0);
      +if (body.msg_id > (lastMsgId.get(src) ?? 0)) tick(body.clock ?? body.stamp ?? 0);`,
  },
  'early-blocks': { mutant: 'early-block-dropped' },
  duplicates: { mutant: 'duplicates-obeyed' },
  hash: { mutant: 'unseparated-hash', scenario: 'reference-original-example' },
  'tolerated-faults': {
    scenario: 'reference-late-request',
    diff: `
      ${NODE}
      -awaited = new Set(broadcast({ type: 'REQUEST', request, stamp }));
      +awaited = new Set(broadcast({ type: 'REQUEST', request, stamp }));
      +setTimeout((replies) => advance(replies.clear()), 1000, awaited);`,
  },
  'mutual-exclusion': { mutant: 'queue-ignored' },
  'clocks-increase': { mutant: 'clock-left-out' },
  'chain-links': { mutant: 'pointer-one-short' },
  'chains-agree': { mutant: 'table-not-updated' },
  'money-conserved': { mutant: 'credit-forgotten' },
  'exactly-once': {
    diff: `
      ${NODE}
      -const block = { height: height + 1, prev: head, from: id, to, amount, tx };
      +const block = { height: height + 1, prev: head, from: id, to, amount: amount - (amount >> 2), tx };`,
  },
  progress: { mutant: 'abort-keeps-request' },
};
