import { integerIn, keyedRandom, randomSequence } from '../../hosts/node-api/random.js';
import { contractHypergraph, createHypergraph } from './hypergraph.js';
import { createPartition, moveVertex } from './partition.js';

const VERTICES = 12;
const PARTS = 3;
const random = randomSequence(keyedRandom(1, 'partition', 'test'));
const below = (bound: number) => integerIn(random(), 0, bound - 1);
const randomParts = (count: number) => Int32Array.from({ length: count }, () => below(PARTS));

const nets = Array.from({ length: 80 }, () => Array.from({ length: 1 + below(4) }, () => below(VERTICES)));
const graph = createHypergraph(randomParts(VERTICES), PARTS, {
  count: nets.length,
  start: Int32Array.from({ length: nets.length + 1 }, (_, net) => nets.slice(0, net).flat().length),
  pins: new Int32Array(nets.flat()),
  weight: new Int32Array(nets.length).fill(1),
});
const cutOf = (partOf: Int32Array) => nets.filter((net) => new Set(net.map((v) => partOf[v])).size > 1).length;

test('merges equal nets, and drops those with one pin', () => {
  const distinct = nets.map((net) => [...new Set(net)].sort()).filter((net) => net.length > 1);
  expect(graph.nets.count).toBe(new Set(distinct.map(String)).size);
});

test('predicts the gain of each move, and keeps all totals up to date', () => {
  const partition = createPartition(graph, randomParts(VERTICES));
  for (let n = 0; n < 200; n++) {
    const v = below(VERTICES);
    const from = partition.partOf[v];
    const to = (from + 1 + below(PARTS - 1)) % PARTS;
    const predicted = partition.cut - partition.affinity[v * PARTS + to] + partition.affinity[v * PARTS + from];
    moveVertex(partition, v, to);
    expect([partition.cut, cutOf(partition.partOf)]).toEqual([predicted, predicted]);
  }
  expect(partition).toEqual(createPartition(graph, partition.partOf));
});

test('a contracted hypergraph has the same cut, loads and moves', () => {
  const groupOf = Int32Array.from({ length: VERTICES }, (_, v) => v % 5);
  const coarse = createPartition(contractHypergraph(graph, groupOf, 5), Int32Array.of(0, 1, 2, 0, 1));
  const partOf = groupOf.map((group) => coarse.partOf[group]);
  const { cut, load, displaced } = createPartition(graph, partOf);
  expect(coarse).toMatchObject({ cut, load, displaced });
});
