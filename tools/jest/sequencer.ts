import sequencer from '@jest/test-sequencer';
import { readJobTable } from '../ci/job-table.ts';

type Sequencer = InstanceType<typeof sequencer.default>;

// Jest loads this file as CommonJS, where the default import is the class itself.
const JestSequencer = sequencer as unknown as typeof sequencer.default;

/**
 * Starts the costliest files first, because one that began late would leave the other cores idle. In a fresh clone, Jest has no
 * timings of its own, and sorts by file size.
 */
export default function longestFirst(...options: ConstructorParameters<typeof JestSequencer>): Sequencer {
  const order = new JestSequencer(...options);
  const sort = order.sort.bind(order);
  const rows = readJobTable(options[0].globalConfig.rootDir);
  const costOf = (path: string) => rows.find(({ job }) => path.endsWith(job.replace(/\.ts$/, '.js')))?.cpuSeconds ?? 0;
  order.sort = async (tests) => (await sort(tests)).toSorted((a, b) => costOf(b.path) - costOf(a.path));
  return order;
}
