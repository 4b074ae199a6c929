import sequencer from '@jest/test-sequencer';

type Sequencer = InstanceType<typeof sequencer.default>;

// Jest has this file as CommonJS, where the import is the class itself.
const JestSequencer = sequencer as unknown as typeof sequencer.default;

/** Suites that start many processes. */
const LONG =
  /\/(example-nodes\.spec|pages\.test|hostile-nodes\.test|tarball\.test|(-bank|-ledger|examples)\.spec)\.js$/;

/**
 * The order of the suites. Jest begins with those that took longest the last time, and where there was none, as in a
 * fresh clone, with the largest files. Size does not tell how long a suite takes.
 */
export default function longestFirst(...options: ConstructorParameters<typeof JestSequencer>): Sequencer {
  const order = new JestSequencer(...options);
  const sort = order.sort.bind(order);
  order.sort = async (tests) => {
    const sorted = await sort(tests);
    if (sorted.some(({ duration }) => duration !== undefined)) return sorted;
    return [...sorted.filter(({ path }) => LONG.test(path)), ...sorted.filter(({ path }) => !LONG.test(path))];
  };
  return order;
}
