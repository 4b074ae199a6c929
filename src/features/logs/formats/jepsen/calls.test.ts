import { callLogOf } from '../../../../history/call-log.js';
import type { ImportOptions } from '../../../../history/logs/options.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { readJepsen } from './read.js';

function readCalls(text: string, options: ImportOptions) {
  return callLogOf(readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, options))!;
}

test("keeps operations with any name for a user's model", () => {
  const { calls } = readCalls(
    `{:process 0, :type :invoke, :f :push, :key :s, :value {:n 1}}
     {:process 1, :type :invoke, :f :pop}
     {:process :nemesis, :type :info, :f :kill}
     {:process 0, :type :fail, :f :push, :value :full}`,
    { workload: 'custom' },
  );
  expect(calls).toEqual([
    { process: 'p0', f: 'push', key: 's', input: { n: 1 }, output: 'full', outcome: 'fail', invoke: 0, end: 2 },
    { process: 'p1', f: 'pop', input: null, outcome: 'info', invoke: 1, end: -1 },
  ]);
});

const REPEATED = `
  {:process 0, :type :invoke, :f :txn, :value [[:write :a 1] [:read :b nil]]}
  {:process 0, :type :ok, :f :txn, :value [[:write :a 1] [:read :b nil]]}
  {:process 0, :type :invoke, :f :txn, :value [[:w :a 2]]}
  {:process 0, :type :fail, :f :txn, :value [[:w :a 2]]}
  {:process 0, :type :invoke, :f :txn, :value [[:r :a nil] [:w :a 1]]}`;

test.each([
  [{}, ['w,a,1 r,b,', 'w,a,1'], null, 3],
  [{ initial: '0', nilReads: 'ignore' }, ['w,a,1', 'w,a,1'], 0, 0],
] as const)('reads a multi-register with repeated values, given %j', (options, accesses, value, alternatives) => {
  const log = readCalls(REPEATED, { workload: 'multi-register', ...options });
  expect(log.calls.map(({ input }) => (input as unknown[]).join(' '))).toEqual(accesses);
  expect(log.start).toEqual({ is: 'known', value });
  expect(log.alternatives).toHaveLength(alternatives);
});
