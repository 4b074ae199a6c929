import { FaultError, type FaultStartContext } from './fault.js';
import { partition } from './partition.js';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const targets = { nodes, clients: ['c1'], roles: ['holder'] };
const startContext = (samples: number[] = [], holder?: string): FaultStartContext => ({
  candidatesOf: () => ['n1', 'n2', 'n3'],
  resolveNode: (name) => (name === 'holder' ? holder : name),
  random: () => samples.shift() ?? 0,
});

/** Returns the channels that a partition cuts. `1>2` is the channel from n1 to n2. */
function cutChannels(value: unknown, context = startContext()): string[] {
  const options = partition.bind!(partition.resolve(value, {}, targets), context)!;
  return nodes.flatMap((from) =>
    nodes
      .filter((to) => {
        const decision = partition.decide(options, { from, to, type: 'A', nth: 1 }, () => 0);
        return from !== to && decision?.hold === true;
      })
      .map((to) => `${from}>${to}`.replaceAll('n', '')),
  );
}
const bothWays = (...channels: string[]): string[] =>
  channels.flatMap((channel) => [channel, [...channel].reverse().join('').replace('<', '>')]).sort();

test.each<[string, unknown, string[]]>([
  ['groups', [['n1'], ['n2', 'n3']], bothWays('1>2', '1>3')],
  ['a one-way partition', { oneWay: [['n1'], ['n2', 'n3']] }, ['1>2', '1>3']],
  ['an isolated node', { isolate: 'n2' }, bothWays('2>1', '2>3', '2>4', '2>5')],
  ['a ring', { ring: true }, bothWays('1>3', '1>4', '2>4', '2>5', '3>5')],
  ['overlapping majorities', { majorities: ['n1', 'n3', 'n2', 'n4'] }, bothWays('1>2', '3>4')],
  ['less than a third', { third: 'n2' }, bothWays('2>1', '2>3', '2>4', '2>5')],
  ['a bridge', { bridge: 'n3' }, bothWays('1>4', '1>5', '2>4', '2>5')],
])('cuts the expected links for %s', (_, value, channels) => expect(cutChannels(value)).toEqual(channels));

test('fills a majority or minority with random nodes besides the named one', () => {
  // Of five nodes, the majority has three and the minority two.
  expect(cutChannels({ majority: 'n2' }, startContext([0, 0.99]))).toEqual(
    bothWays('2>3', '2>4', '1>3', '1>4', '5>3', '5>4'),
  );
  expect(cutChannels({ minority: 'n2' }, startContext([0.5]))).toEqual(
    bothWays('2>1', '2>3', '2>5', '4>1', '4>3', '4>5'),
  );
});

test('resolves a role when the partition begins', () => {
  expect(cutChannels({ isolate: 'holder' }, startContext([], 'n4'))).toEqual(bothWays('4>1', '4>2', '4>3', '4>5'));
  expect(partition.bind!(partition.resolve({ isolate: 'holder' }, {}, targets), startContext())).toBeUndefined();
});

test('does not affect a client unless a group lists it', () => {
  const options = partition.resolve([['n1', 'c1'], ['n2']], { drop: true }, targets);
  const cut = (from: string, to: string) => partition.decide(options, { from, to, type: 'A', nth: 1 }, () => 0);
  expect([cut('c1', 'n2'), cut('n2', 'c1'), cut('c1', 'n3')]).toEqual([{ drop: true }, { drop: true }, undefined]);
});

test('cuts clients off from the named side if "clients" is true', () => {
  const options = partition.bind!(partition.resolve({ isolate: 'n2' }, { clients: true }, targets), startContext())!;
  const cut = (from: string, to: string) => partition.decide(options, { from, to, type: 'A', nth: 1 }, () => 0);
  expect([cut('c1', 'n2'), cut('n2', 'c1'), cut('c1', 'n3')]).toEqual([{ hold: true }, { hold: true }, undefined]);
  expect(() => partition.resolve([['n1'], ['n2']], { clients: true }, targets)).toThrow(
    'list the clients in the groups',
  );
});

test.each<[unknown, number, string]>([
  [{ ring: true }, 3, 'a ring partition needs at least 4 nodes, but the scenario has 3'],
  [{ bridge: 'n1' }, 2, 'a bridge partition needs at least 3 nodes, but the scenario has 2'],
  [{ minority: 'n1' }, 2, 'a minority partition needs at least 3 nodes, but the scenario has 2'],
  [{ isolate: 'n1' }, 1, 'cannot isolate the only node; isolate needs at least 2 nodes'],
])('rejects %j with %d nodes', (value, count, why) => {
  const path = ['partition', Object.keys(value as object)[0]!];
  expect(() => partition.resolve(value, {}, { ...targets, nodes: nodes.slice(0, count) })).toThrow(
    new FaultError(why, path),
  );
});
