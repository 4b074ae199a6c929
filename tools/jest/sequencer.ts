import sequencer from '@jest/test-sequencer';

type Sequencer = InstanceType<typeof sequencer.default>;

// Jest loads this file as CommonJS, where the default import is the class itself.
const JestSequencer = sequencer as unknown as typeof sequencer.default;

/** The slowest suites, most of which start many processes. One that began late would leave the other cores idle. */
const LONG =
  /\/(databases|example-nodes|examples|go|languages|matrix|members|misbehaving-nodes|pages|styles|system|tarball)\.test\.js$/;

/**
 * Starts the slowest suites first. Jest does that by itself once it has timings, but in a fresh clone it sorts by file
 * size, which is a poor predictor.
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
