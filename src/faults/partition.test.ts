import { FaultError, type FaultStartContext } from './fault.js';
import { partition } from './partition.js';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const targets = { nodes, clients: ['c1'], roles: ['holder'] };
const startContext = (draws: number[] = [], holder?: string): FaultStartContext => ({
  resolveNode: (name) => (name === 'holder' ? holder : name),
  random: () => draws.shift() ?? 0,
});

/** Links between nodes that a partition cuts, such as 1>2. */
function cutLinks(value: unknown, context = startContext()): string[] {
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
const bothWays = (...links: string[]): string[] =>
  links.flatMap((link) => [link, [...link].reverse().join('').replace('<', '>')]).sort();

test.each<[string, unknown, string[]]>([
  ['groups', [['n1'], ['n2', 'n3']], bothWays('1>2', '1>3')],
  ['one way', { oneWay: [['n1'], ['n2', 'n3']] }, ['1>2', '1>3']],
  ['an isolated node', { isolate: 'n2' }, bothWays('2>1', '2>3', '2>4', '2>5')],
  ['a ring', { ring: true }, bothWays('1>3', '1>4', '2>4', '2>5', '3>5')],
  ['a bridge', { bridge: 'n3' }, bothWays('1>4', '1>5', '2>4', '2>5')],
])('%s', (_, value, links) => expect(cutLinks(value)).toEqual(links));

test('a majority and a minority are drawn around a node', () => {
  // The named one and two others; then the named one and one other.
  expect(cutLinks({ majority: 'n2' }, startContext([0, 0.99]))).toEqual(
    bothWays('2>3', '2>4', '1>3', '1>4', '5>3', '5>4'),
  );
  expect(cutLinks({ minority: 'n2' }, startContext([0.5]))).toEqual(bothWays('2>1', '2>3', '2>5', '4>1', '4>3', '4>5'));
});

test('who bears a role is looked up when it begins', () => {
  expect(cutLinks({ isolate: 'holder' }, startContext([], 'n4'))).toEqual(bothWays('4>1', '4>2', '4>3', '4>5'));
  expect(partition.bind!(partition.resolve({ isolate: 'holder' }, {}, targets), startContext())).toBeUndefined();
});

test('clients reach everybody unless a group names them', () => {
  const options = partition.resolve([['n1', 'c1'], ['n2']], { drop: true }, targets);
  const cut = (from: string, to: string) => partition.decide(options, { from, to, type: 'A', nth: 1 }, () => 0);
  expect([cut('c1', 'n2'), cut('n2', 'c1'), cut('c1', 'n3')]).toEqual([{ drop: true }, { drop: true }, undefined]);
});

test('with clients: true they stay on the side of the rest', () => {
  const options = partition.bind!(partition.resolve({ isolate: 'n2' }, { clients: true }, targets), startContext())!;
  const cut = (from: string, to: string) => partition.decide(options, { from, to, type: 'A', nth: 1 }, () => 0);
  expect([cut('c1', 'n2'), cut('n2', 'c1'), cut('c1', 'n3')]).toEqual([{ hold: true }, { hold: true }, undefined]);
  expect(() => partition.resolve([['n1'], ['n2']], { clients: true }, targets)).toThrow('groups name their clients');
});

test.each<[unknown, number, string]>([
  [{ ring: true }, 3, 'a ring needs at least 4 nodes; there are 3'],
  [{ bridge: 'n1' }, 2, 'a bridge needs at least 3 nodes; there are 2'],
  [{ minority: 'n1' }, 2, 'a minority needs at least 3 nodes; there are 2'],
  [{ isolate: 'n1' }, 1, 'there is no other node to keep it from'],
])('%j makes no sense among %d', (value, count, why) => {
  const path = ['partition', Object.keys(value as object)[0]!];
  expect(() => partition.resolve(value, {}, { ...targets, nodes: nodes.slice(0, count) })).toThrow(
    new FaultError(why, path),
  );
});
