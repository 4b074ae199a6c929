const { appendFileSync } = require('node:fs');

/** Appends what each run did to the file $BENCH_RUNS. A checker sees the same events in every checkout, whatever that reports. */
module.exports = {
  name: 'count-runs',
  says: 'counts the operations and faults of a run for the benchmark',
  rules: { none: { says: 'nothing is required', kind: 'safety' } },
  needs: { runs: 'a run' },
  check({ header, length, kind, kinds, process: processOf, processes }) {
    const run = { title: header.scenario.scenario, seed: header.seed, operations: 0, successes: 0, faults: 0 };
    for (let row = 0; row < length; row++) {
      const { v: source, k: name } = kinds[kind[row]];
      if (source === 'fault' && name === 'begin') run.faults++;
      if (source !== 'client' || processes[processOf[row]].participant === (header.harness ?? 'harness')) continue;
      if (name === 'invoke') run.operations++;
      if (name === 'ok') run.successes++;
    }
    appendFileSync(process.env.BENCH_RUNS, `${JSON.stringify(run)}\n`);
    return { violations: [], counts: { runs: 1 } };
  },
};
