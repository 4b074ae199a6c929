// Gives a system of systems.cjs other names, both on its wire and in its system file. This shares no code with `rename`.

const { systems, FIELDS } = require('./systems.cjs');

/** Some of these are the checks' words for other things. */
const NAMES = [
  'pay',
  'Fetch',
  'put',
  'get',
  'post',
  'add',
  'hand_over',
  'sync-up',
  'cas',
  'ping',
  'note',
  'balance',
  'seen_it',
];
const PATHS = [
  'ref',
  'status',
  'money.cents',
  'money.note',
  'a.b.c',
  'from',
  'to',
  'amount',
  'value',
  'key',
  'result',
  'balance',
];
const WORDS = ['booked', 'no', 'applied', 'refused', 0, 1, true];

function shuffle(values, random) {
  return values
    .map((value) => [random(), value])
    .sort(([a], [b]) => a - b)
    .map(([, value]) => value);
}

function chooseWords(system, random) {
  // The loader refuses a snapshot under the name of an operation on money.
  const names = 'snapshots' in system ? NAMES.filter((name) => name !== 'post' && name !== 'balance') : NAMES;
  const unused = shuffle(names, random);
  const canonical = Object.keys({ ...system.operations, ...system.messages, ...system.events });
  return Object.fromEntries(
    canonical.map((name) => {
      const paths = shuffle(PATHS, random);
      const [applied, refused] = shuffle(WORDS, random);
      const rename = Object.fromEntries((FIELDS[name] ?? []).map((field) => [field, paths.pop()]));
      return [name, { name: unused.pop(), rename, results: { applied, refused } }];
    }),
  );
}

function encode({ rename, results }, fields) {
  const encoded = Object.fromEntries(Object.entries(fields).filter(([field]) => !(field in rename)));
  for (const [field, path] of Object.entries(rename).filter(([field]) => field in fields)) {
    const keys = path.split('.');
    let parent = encoded;
    for (const key of keys.slice(0, -1)) parent = parent[key] ??= {};
    const value = fields[field];
    const toLine = ({ account, change }) => ({ acct: account, by: { cents: change } });
    parent[keys.at(-1)] = field === 'result' ? results[value] : field === 'legs' ? value.map(toLine) : value;
  }
  return encoded;
}

function decode({ rename, results }, fields) {
  const outer = Object.values(rename).map((path) => path.split('.')[0]);
  const decoded = Object.fromEntries(Object.entries(fields).filter(([field]) => !outer.includes(field)));
  for (const [field, path] of Object.entries(rename)) {
    const value = path.split('.').reduce((parent, key) => parent?.[key], fields);
    if (value === undefined) continue;
    if (field === 'result') decoded.result = value === results.applied ? 'applied' : 'refused';
    else decoded[field] = field === 'legs' ? value.map(({ acct, by }) => ({ account: acct, change: by.cents })) : value;
  }
  return decoded;
}

function disguiseProgram(program, words) {
  const types = Object.entries(words).flatMap(([name, own]) => [
    { canonical: name, renamed: own.name, own },
    { canonical: `${name}_ok`, renamed: `${own.name}_ok`, own },
  ]);
  const write = ({ type, ...fields }) => {
    const { renamed, own } = types.find(({ canonical }) => canonical === type);
    return { type: renamed, ...encode(own, fields) };
  };
  const read = ({ body: { type, ...fields }, ...message }) => {
    const { canonical, own } = types.find(({ renamed }) => renamed === type);
    return { ...message, body: { type: canonical, ...decode(own, fields) } };
  };
  return (node, config) => {
    const handlers = program(
      {
        id: node.id,
        peers: node.peers,
        after: (ms, action) => node.after(ms, action),
        send: (to, body, onReply) => node.send(to, write(body), onReply && ((reply) => onReply(read(reply)))),
        reply: (request, body) => node.reply(request, write(body)),
        record: (kind, fields) => node.record(words[kind].name, encode(words[kind], fields)),
      },
      config,
    );
    return Object.fromEntries(
      Object.keys(handlers).map((type) => [words[type].name, (one) => handlers[type](read(one))]),
    );
  };
}

/** Returns the system file. Seed 0 keeps the checks' words. */
module.exports = (name, seed) => {
  const system = { name: `my-${name}`, config: { bug: false }, ...systems[name] };
  if (seed === 0) return system;
  let state = seed * 7919;
  const words = chooseWords(system, () => {
    state = (state * 48271) % 2147483647;
    return state;
  });
  const describe = (section = {}, describeOne) =>
    Object.fromEntries(
      Object.entries(section).map(([key, one]) => [words[key].name, describeOne(words[key], key, one)]),
    );
  const renameNames = (value) =>
    typeof value === 'string'
      ? words[value].name
      : Array.isArray(value)
        ? value.map(renameNames)
        : Object.fromEntries(Object.entries(value).map(([key, part]) => [key, renameNames(part)]));
  const sections = ['finalRead', 'mutualExclusion', 'lamportClock', 'transit', 'snapshots'].filter(
    (key) => key in system,
  );
  return {
    ...system,
    ...Object.fromEntries(sections.map((key) => [key, renameNames(system[key])])),
    operations: describe(system.operations, ({ rename, results }, means, one) => ({
      ...one,
      ...(means !== 'work' && { means }),
      rename: { ...rename, ...(means === 'post' && { 'legs.account': 'acct', 'legs.change': 'by.cents' }) },
      ...('result' in rename && { results: { [results.applied]: 'applied', [results.refused]: 'refused' } }),
    })),
    messages: describe(system.messages, ({ rename }) => ({ rename })),
    events: describe(system.events, ({ rename }) => ({ rename })),
    program: disguiseProgram(system.program, words),
  };
};
