import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'snapshot-bank/javascript/node.mjs';

export const SNAPSHOT_REQUIREMENT_BUGS: RequirementBugs = {
  'any-size': {
    scenario: 'reference-edge-size-1',
    diff: `
      ${NODE}
      -if (others.length === 0) complete.push(snapshot);
      +if (others.length === 0) throw new RangeError('no channels');`,
  },
  version: {
    diff: `
      ${NODE}
      -let version = 0;
      +let version = 1;`,
  },
  'initial-balance': {
    scenario: 'reference-edge-zero-balances',
    diff: `
      ${NODE}
      -balance = config.balances[id];
      +balance = config.balances[id] || 100;`,
  },
  refusal: { mutant: 'exact-balance-refused', scenario: 'reference-mistaken-sends' },
  'invalid-send': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0)
      +if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount < 0)`,
  },
  'unknown-recipient': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (to === id || !members.has(to)) return error(1, \`\${to} is not another node that has joined\`);
      +if (to === id || !members.has(to)) return error(12, \`\${to} is not another node that has joined\`);`,
  },
  'any-tx': {
    diff: `
      ${NODE}
      -if (typeof tx !== 'string' || tx === '' || !Number.isInteger(amount) || amount <= 0)
      +if (typeof tx !== 'string' || tx === '' || tx.length > 64 || !Number.isInteger(amount) || amount <= 0)`,
  },
  retry: {
    scenario: 'reference-edge-late-retries',
    diff: `
      ${NODE}
      -transfers.set(tx, transfer);
      +if (transfers.set(tx, transfer).size > 256) transfers.delete(transfers.keys().next().value);`,
  },
  'reused-tx': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (transfer.to !== to || transfer.amount !== amount) return error(12, \`\${tx} is already used by another transfer\`);
      +if (transfer.amount !== amount) return error(12, \`\${tx} is already used by another transfer\`);`,
  },
  'local-balance': {
    diff: `
      ${NODE}
      -balance: () => ({ type: 'balance_ok', result: 'read', ...account() }),
      +balance: () => (snapshots.size > complete.length ? error(11) : { type: 'balance_ok', result: 'read', ...account() }),`,
  },
  'start-snapshot': { mutant: 'snapshot-unasked', scenario: 'reference-no-income' },
  'any-name': {
    diff: `
      ${NODE}
      -if (typeof snapshot !== 'string' || snapshot === '') return error(12, 'expected the name of a snapshot');
      +if (typeof snapshot !== 'string' || !/^\\w+$/.test(snapshot)) return error(12, 'expected the name of a snapshot');`,
  },
  'concurrent-snapshots': { mutant: 'snapshots-mixed', scenario: 'reference-concurrent-snapshots' },
  'foreign-snapshot': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (!snapshots.get(snapshot).isInitiator) return error(21, \`\${snapshot} was started by another node\`);
      +if (!snapshots.get(snapshot).isInitiator) return error(12, \`\${snapshot} was started by another node\`);`,
  },
  collect: { mutant: 'empty-channels-omitted', scenario: 'reference-no-income' },
  'collect-latest': {
    diff: `
      ${NODE}
      -const snapshot = body.snapshot ?? complete.at(-1);
      +const snapshot = body.snapshot ?? complete[0];`,
  },
  'collect-last-completed': {
    diff: `
      ${NODE}
      -const snapshot = body.snapshot ?? complete.at(-1);
      +const snapshot = body.snapshot ?? [...snapshots.keys()].findLast((name) => complete.includes(name));`,
  },
  'collect-incomplete': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -if (!complete.includes(snapshot)) return error(11, 'the snapshot is not complete here');
      +if (!complete.includes(snapshot)) return error(20, 'the snapshot is not complete here');`,
  },
  dump: {
    diff: `
      ${NODE}
      -dump: (_, { after }) => ({ type: 'dump_ok', accounts: after === undefined ? [account()] : [], more: false }),
      +dump: (_, { after }) => ({ type: 'dump_ok', accounts: after === undefined ? [account(), account()] : [], more: false }),`,
  },
  outcome: {
    scenario: 'reference-edge-outcomes',
    diff: `
      ${NODE}
      -const outcomes = { applied: 'applied', refused: 'never' };
      +const outcomes = { applied: 'applied', refused: 'unknown' };`,
  },
  join: {
    scenario: 'reference-must-joining',
    diff: `
      ${NODE}
      -members.add(src);
      +members.add(src.slice(0, 2));`,
  },
  'create-waits': {
    scenario: 'reference-must-joining',
    diff: `
      ${NODE}
      -for (const name of names) if (name !== id) awaitingHello.add(name);
      +for (const name of names) if (name !== id && members.has(name)) awaitingHello.add(name);`,
  },
  'early-create': {
    diff: `
      ${NODE}
      -createRequests.push([src, body]);
      +if (members.has(id)) return { type: 'create_ok', result: 'created' };
      +createRequests.push([src, body]);`,
  },
  'before-joining': {
    scenario: 'reference-must-joining',
    diff: `
      ${NODE}
      -const BEFORE_JOINING = ['init', 'balance', 'dump', 'outcome', 'create'];
      +const BEFORE_JOINING = ['init', 'dump', 'outcome', 'create'];`,
  },
  'second-create': {
    scenario: 'reference-must-replies',
    diff: `
      ${NODE}
      -createRequests.push([src, body]);
      +if (members.has(id)) return error(21);
      +createRequests.push([src, body]);`,
  },
  manual: {
    scenario: 'reference-must-manual',
    diff: `
      ${NODE}
      -if (isDraining) receiveSoon();
      +receiveSoon();`,
  },
  receive: {
    scenario: 'reference-manual-duplicates',
    diff: `
      ${NODE}
      -const waiting = [...channels].filter(([name, { length }]) => length > 0 && name === (from ?? name));
      +const waiting = [...channels].filter(([name, { length }]) => length > 0 && name !== from);`,
  },
  'receive-reply': {
    diff: `
      ${NODE}
      -return { type: 'receive_ok', result: 'received', message: type, from: src, ...content, ...account() };
      +return { type: 'receive_ok', result: 'received', message: type, from: id, ...content, ...account() };`,
  },
  'receive-empty': {
    diff: `
      ${NODE}
      -receive: (_, { from }) => receive(from) ?? error(22, 'no message is waiting'),
      +receive: (_, { from }) => receive(from) ?? error(11, 'no message is waiting'),`,
  },
  'receive-duplicates': {
    diff: `
      ${NODE}
      -if (!isNew) return receive(from);
      +if (!isNew) return undefined;`,
  },
  'receive-all': { mutant: 'drained-once', scenario: 'reference-must-manual' },
  keep: {
    scenario: 'reference-must-manual',
    diff: `
      ${NODE}
      -reply(src, body, { type: \`\${body.type}_ok\`, result: isDraining ? 'received' : 'kept' });
      +reply(src, body, { type: \`\${body.type}_ok\`, result: isDraining ? 'received' : 'kept' });
      +isDraining = true;`,
  },
  'not-manual': {
    diff: `
      ${NODE}
      -: () => error(10, 'unknown message type');
      +: () => error(body.type === 'keep' ? 22 : 10, 'unknown message type');`,
  },
  debit: { mutant: 'debit-without-send', scenario: 'reference-mistaken-sends' },
  credit: { mutant: 'repetition-credited', scenario: 'reference-duplicates' },
  'record-transfer': { mutant: 'channels-not-recorded', scenario: 'reference-original-example' },
  'first-token': { mutant: 'every-token-records-again', scenario: 'reference-mistaken-sends' },
  'record-state': { mutant: 'constant-state', scenario: 'reference-mistaken-sends' },
  'close-channel': { mutant: 'recording-stopped-early', scenario: 'reference-no-income' },
  complete: { mutant: 'first-channel-never-closed', scenario: 'reference-indirect-marker' },
  duplicates: {
    scenario: 'reference-must-late-duplicates',
    diff: `
      ${NODE}
      -consumedIds.add(\`\${src} \${body.msg_id}\`);
      +consumedIds.clear();
      +consumedIds.add(\`\${src} \${body.msg_id}\`);`,
  },
  'duplicate-hello': {
    diff: `
      ${NODE}
      -consumedIds.add(\`\${src} \${body.msg_id}\`);
      +if (body.type !== 'Hello') consumedIds.add(\`\${src} \${body.msg_id}\`);`,
  },
  'merge-clocks': { mutant: 'only-sender-merged', scenario: 'reference-no-income' },
  'exact-clocks': {
    diff: `
      ${NODE}
      -event(kind, { ...fields, vclock });
      +event(kind, { ...fields, vclock });
      +vclock[id]++;`,
  },
  'clockless-peers': {
    diff: `
      ${NODE}
      -const received = body.vclock ?? {};
      +const received = body.vclock;`,
  },
  'local-events': {
    diff: `
      ${NODE}
      -if (members.has(id)) report('join', account());
      +if (members.has(id)) report('join', { ...account(), version: 1 });`,
  },
  'tolerated-faults': {
    scenario: 'reference-money-in-flight',
    diff: `
      ${NODE}
      -sendTo(others, { type: 'SnapshotToken', snapshot });
      +sendTo(others, { type: 'SnapshotToken', snapshot });
      +setTimeout(() => complete.push(snapshot), 2000);`,
  },
  'consistent-cut': { mutant: 'token-late', scenario: 'reference-snapshots' },
  'money-conserved': { mutant: 'credited-twice', scenario: 'reference-mistaken-sends' },
  fifo: { mutant: 'latest-first', scenario: 'reference-original-example' },
  'vector-clocks': { mutant: 'own-component-stays', scenario: 'reference-mistaken-sends' },
  progress: {
    scenario: 'reference-random-receives',
    diff: `
      ${NODE}
      -receive: (_, { from }) => receive(from) ?? error(22, 'no message is waiting'),
      +receive: (_, { from }) => receive(from),`,
  },
};
