import { planResharding, type ReshardProblem } from '../../../api/exports.js';

const problem: ReshardProblem = {
  clusters: ['east', 'west'],
  sizes: { east: 500, west: 500 },
  ownerOf: (account) => (Number(account) <= 500 ? 'east' : 'west'),
  transactions: [
    ['7', '900'],
    ['8', '900'],
  ],
};

test('plans moves', () =>
  expect(planResharding(problem).moves).toEqual([{ account: '900', from: 'west', to: 'east' }]));

test.each<[object, object, string]>([
  [{ sizes: undefined }, {}, 'expects {clusters, sizes, ownerOf, transactions}'],
  [{ clusters: [] }, {}, 'at least one name'],
  [{ sizes: { east: 500 } }, {}, 'the size of cluster west must be an integer'],
  [{ sizes: { east: 1, west: 1 } }, {}, 'more accounts of east than its size of 1'],
  [{ ownerOf: () => 'north' }, {}, 'ownerOf("7") returned "north", which is not in clusters'],
  [{ transactions: [[7, 900]] }, {}, 'must be an array of account names'],
  [{}, { maxMove: 1 }, 'Did you mean maxMoves?'],
  [{}, { minGain: 0.5 }, 'minGain must be an integer of at least 0, but got 0.5'],
  [{}, { imbalance: -1 }, 'imbalance must be a number of at least 0'],
])('rejects %j with the options %j', (change, options, message) =>
  expect(() => planResharding({ ...problem, ...change }, options)).toThrow(message),
);
