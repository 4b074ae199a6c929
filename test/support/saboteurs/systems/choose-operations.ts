import {
  type Architecture,
  type Blueprint,
  type Fields,
  isModelled,
  isRead,
  meaningOfKind,
  type OperationBlueprint,
  takesKey,
} from './blueprint.js';
import type { Choices } from './choices.js';

type Data = Blueprint['data'];

/** For each kind of operation: names that a user might give it, and the fields that a user might rename. */
const KINDS: Record<string, { names: string[]; fields: string[] }> = {
  transfer: { names: ['pay', 'remit'], fields: ['tx', 'from', 'to', 'amount', 'result'] },
  post: { names: ['book', 'settle'], fields: ['tx', 'legs', 'result'] },
  deposit: { names: ['top_up', 'load'], fields: ['tx', 'account', 'amount', 'result'] },
  withdraw: { names: ['spend', 'cashOut'], fields: ['tx', 'account', 'amount', 'result'] },
  balance: { names: ['credit', 'statement'], fields: ['account', 'balance'] },
  balances: { names: ['sheet', 'books'], fields: ['balances'] },
  write: { names: ['save', 'dial'], fields: ['value'] },
  put: { names: ['store', 'set_entry'], fields: ['value'] },
  append: { names: ['extend', 'log'], fields: ['value'] },
  cas: { names: ['swap', 'adjust'], fields: ['from', 'to'] },
  delete: { names: ['forget', 'reset'], fields: [] },
  read: { names: ['show', 'glance'], fields: ['value'] },
  get: { names: ['fetch', 'lookUp'], fields: ['value'] },
  add: { names: ['include', 'bump'], fields: [] },
  enqueue: { names: ['push', 'submit'], fields: ['value'] },
  dequeue: { names: ['pop', 'take'], fields: ['value'] },
  txn: { names: ['batch', 'commit'], fields: ['ops'] },
  begin: { names: ['open', 'start'], fields: ['txn'] },
  getInTxn: { names: ['fetch', 'lookUp'], fields: ['txn', 'value'] },
  putInTxn: { names: ['store', 'stage'], fields: ['txn', 'value'] },
  commit: { names: ['finish', 'seal'], fields: ['txn', 'result'] },
  abort: { names: ['rollback', 'cancel'], fields: ['txn'] },
  scan: { names: ['list', 'export'], fields: ['values'] },
  send: { names: ['wire', 'tip'], fields: ['tx', 'amount', 'result'] },
  snapshot: { names: ['audit', 'photo'], fields: [] },
  work: { names: ['compact', 'print'], fields: [] },
  say: { names: ['announce', 'shout'], fields: [] },
  bid: { names: ['offer', 'raise'], fields: [] },
  retract: { names: ['withdraw', 'pass'], fields: [] },
  order: { names: ['create', 'buy'], fields: [] },
  cancel: { names: ['delete', 'refund'], fields: [] },
  hold: { names: ['reserve', 'acquire'], fields: [] },
  free: { names: ['release', 'give_up'], fields: [] },
  view: { names: ['read', 'status'], fields: [] },
};

const BIDDER = { oneOf: ['ann', 'bob', 'cy'] };
const SEAT = { int: [1, 3] };

/** Without a meaning, an operation has no default generators. */
const MODELLED_ARGUMENTS: Record<string, Fields> = {
  bid: { bidder: BIDDER, amount: { int: [1, 9] } },
  retract: { bidder: BIDDER },
  hold: { seat: SEAT },
  free: { seat: SEAT },
};

const OWN_FIELDS: Record<string, string[]> = {
  ...{ tx: ['ref', 'meta.id'], from: ['source', 'parties.first'], to: ['target', 'parties.second'] },
  ...{ amount: ['cents', 'money.cents'], result: ['state', 'outcome.word'], legs: ['lines', 'entry.lines'] },
  ...{ account: ['owner', 'card.owner'], balance: ['funds', 'card.funds'], balances: ['accounts', 'sheet.all'] },
  ...{ key: ['slot', 'item.name'], value: ['text', 'item.body'], ops: ['steps', 'plan.steps'] },
  ...{ element: ['guest', 'item.guest'], delta: ['n', 'change.by'] },
  ...{ txn: ['handle', 'unit.id'], values: ['rows', 'table.all'] },
};

const KEY_GENERATORS = [
  { int: [0, 1] },
  { int: [10, 15] },
  { oneOf: ['x', 'y', 'z'] },
  { text: ['k-', { int: [0, 3] }] },
];

/** The initial balance of each account, and the generator of amounts that suits it. */
const MONEY_SCALES = {
  usual: { balance: 50 },
  poor: { balance: 5 },
  own: { balance: 1000, amount: { int: [1, 400] } },
  cents: { balance: 500_000, amount: { int: [5000, 90_000] } },
  huge: { balance: 9e11, amount: { int: [1e10, 2e11] } },
  decimal: { balance: 20, amount: { oneOf: [0.1, 0.25, 0.7, 1.99, 3, 7.35] } },
} satisfies Record<string, { balance: number; amount?: object }>;

const APPENDS = {
  list: {
    of: {
      anyOf: [
        { tuple: [{ const: 'r' }, { int: [0, 5] }, null] },
        { tuple: [{ const: 'append' }, { int: [0, 5] }, 'unique'] },
      ],
    },
  },
};

/** Chooses the operations of a system, with their names and generators, and its accounts. */
export function chooseOperations(
  choices: Choices,
  data: Data,
  architecture: Architecture,
): Pick<Blueprint, 'operations' | 'hasKeys' | 'accounts' | 'hasDecimals'> {
  const basic = chooseKinds(choices, data, architecture);
  const mayScan = (data === 'register' || data === 'map' || basic.includes('begin')) && architecture !== 'shards';
  const kinds = mayScan && choices.chance('scan', 0.3) ? [...basic, 'scan'] : basic;
  const mayHaveKeys = ['register', 'set', 'counter', 'queue', 'lock'].includes(data) || isModelled(data);
  const hasKeys =
    data === 'map' ||
    kinds.includes('scan') ||
    kinds.includes('begin') ||
    (mayHaveKeys && (architecture === 'shards' || choices.chance('keys', 0.6)));
  const decimal = data === 'ledger' ? 1 : 0;
  const scale = choices.weighted('money', { usual: 5, poor: 1, own: 2, cents: 2, huge: 1, decimal });
  const { balance, amount }: { balance: number; amount?: object } = MONEY_SCALES[scale];
  // An update at one node cannot know whether another node has had the same ID.
  const hasTx = architecture !== 'causal' && choices.chance('tx', 0.7);
  const naming = choices.weighted('naming', { default: 3, own: 5, nested: 2 });
  const keyGenerator = choices.oneOf('key generator', KEY_GENERATORS);
  const withKeyGenerator = choices.chance('all have keys', 0.5)
    ? kinds
    : choices.someOf('with key generator', kinds, 0.3);

  const nameOf = (kind: string) =>
    naming === 'default' ? meaningOfKind(kind) : choices.oneOf(`name of ${kind}`, KINDS[kind]!.names);

  function chooseArguments(kind: string): Fields {
    const ofOrder = (field: string) => ({ [field]: { from: `${nameOf('order')}.${field}` } });
    if (kind === 'cancel') return { ...(hasKeys && ofOrder('key')), ...ofOrder('id') };
    if (isModelled(data)) return { ...(hasKeys && { key: keyGenerator }), ...MODELLED_ARGUMENTS[kind] };
    const { fields } = KINDS[kind]!;
    return {
      ...(hasKeys && takesKey(kind) && withKeyGenerator.includes(kind) && { key: keyGenerator }),
      ...(fields.includes('tx') && !hasTx && { tx: null }),
      ...(fields.includes('amount') && amount !== undefined && { amount }),
      ...(kind === 'txn' && choices.chance('appends', 0.5) && { ops: APPENDS }),
      ...(kind === 'add' &&
        data === 'counter' && { delta: choices.oneOf('delta', [1, { int: [1, 9] }, { int: [-3, 7] }]) }),
    };
  }

  function describe(kind: string): OperationBlueprint {
    const args = chooseArguments(kind);
    const name = nameOf(kind);
    if (naming === 'default') return { kind, name, rename: {}, args };
    const added = kind === 'add' ? [data === 'set' ? 'element' : 'delta'] : [];
    const fields = [
      ...KINDS[kind]!.fields,
      ...added,
      ...(hasKeys && takesKey(kind) && kind !== 'work' && !isModelled(data) ? ['key'] : []),
    ].filter((field) => args[field] !== null && !(data === 'snapshots' && field === 'account'));
    const hasWords = fields.includes('result') && choices.chance('own words', 0.6);
    // Without words of its own, a commit refuses with an error.
    const sent = fields.filter((field) => field !== 'result' || kind !== 'commit' || hasWords);
    const renamed = sent.filter((field) => choices.chance(`rename ${field}`, 0.7));
    return {
      kind,
      name,
      ...(kind !== 'work' &&
        choices.chance('own types', 0.2) && {
          request: name.toUpperCase(),
          replyType: isRead(kind) ? 'DATA' : 'DONE',
        }),
      rename: Object.fromEntries(renamed.map((field) => [field, OWN_FIELDS[field]![naming === 'own' ? 0 : 1]!])),
      args,
      ...(hasWords && { words: { applied: 'booked', refused: 'insufficient' } }),
    };
  }

  const owners = ['ann', 'bob', 'cy', 'di', 'eve', 'flo'].slice(0, choices.oneOf('accounts', [2, 3, 4, 6]));
  return {
    operations: kinds.map(describe),
    hasKeys,
    hasDecimals: data === 'ledger' && scale === 'decimal',
    ...(data === 'ledger' && { accounts: Object.fromEntries(owners.map((owner) => [owner, balance])) }),
    ...(data === 'snapshots' && { accounts: { perNode: balance } }),
  };
}

function chooseKinds(choices: Choices, data: Data, architecture: Architecture): string[] {
  const optional = (...kinds: string[]) => kinds.filter((kind) => choices.chance(kind, 0.35));
  // Concurrent updates of the causal architecture must commute, or be ordered by their stamps alone.
  const ifOrdered = (...kinds: string[]) => (architecture === 'causal' ? [] : optional(...kinds));
  switch (data) {
    case 'ledger':
      return chooseLedgerKinds(choices, architecture);
    case 'register':
      return ['write', ...ifOrdered('cas'), ...optional('delete'), 'read'];
    case 'map':
      return ifOrdered('append').length > 0
        ? ['append', ...optional('put', 'delete'), 'get']
        : ['put', ...optional('delete'), 'get'];
    case 'set':
    case 'counter':
      return ['add', 'read'];
    case 'queue':
      return ['enqueue', 'dequeue'];
    case 'transactions':
      return choices.chance('interactive', 0.6)
        ? ['begin', 'getInTxn', 'putInTxn', 'commit', ...optional('abort')]
        : ['txn'];
    case 'auction':
      return ['bid', 'retract', 'view'];
    case 'orders':
      return ['order', 'cancel', 'view'];
    case 'holds':
      return ['hold', 'free', 'view'];
    case 'lock':
    case 'lease':
      return ['work'];
    case 'broadcast':
      return ['say'];
    case 'snapshots':
      return ['send', 'balance', 'snapshot'];
  }
}

function chooseLedgerKinds(choices: Choices, architecture: Architecture): string[] {
  if (architecture === 'shards') return ['deposit', 'withdraw', 'balance'];
  const reads = choices.someOf('reads', ['balance', 'balances']);
  if (architecture === 'causal') return ['deposit', ...reads];
  const updates = choices.oneOf('updates', [
    ['transfer'],
    ['transfer'],
    ['post'],
    ['deposit'],
    ['deposit', 'withdraw'],
    ['transfer', 'deposit'],
    ['transfer', 'withdraw'],
    ['transfer', 'post', 'deposit', 'withdraw'],
  ]);
  return [...updates, ...reads];
}
