import { join } from 'node:path';
import * as fc from 'fast-check';
import { withSeed } from '../scenario/overrides.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { openScenario } from './open-scenario.js';
import { checkInSimulation, runInSimulation } from './simulate-in-memory.js';

const SCENARIOS = [
  'mutex-ledger/reference-contention',
  'mutex-ledger/mutant-release-before-block',
  'mutex-ledger/fault-crashed-holder',
  'snapshot-bank/reference-duplicates',
  'branch-bank/fault-crashed-branch',
  'branch-bank/reference-random-weather',
].map((name) => openScenario(join(PACKAGE_ROOT, 'scenarios', `${name}.yaml`)));

test('the in-memory recorder yields the same history and verdicts as serializing and parsing', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...SCENARIOS), fc.nat(), (scenario, seed) => {
      const { log: written, bytes, ...checked } = runInSimulation(withSeed(scenario, seed));
      const {
        log: direct,
        serialize,
        isCut,
        stepCounts: _s,
        ...checkedInMemory
      } = checkInSimulation(withSeed(scenario, seed));
      expect([isCut, checkedInMemory]).toEqual([false, checked]);
      const { readings: _r, ...columns } = written!;
      for (const [name, column] of Object.entries(columns)) {
        const other = direct![name as keyof typeof columns];
        if (typeof column !== 'function') expect(other).toEqual(column);
      }
      // The bodies are compared after checking, which also detects a checker that modifies them.
      const read = ({ body, bodyText, bodyLength, why, txName, tx }: typeof columns) =>
        Array.from({ length: written!.length }, (_, row) => [
          body(row),
          bodyText(row),
          bodyLength(row),
          why(row),
          txName(tx[row]!),
        ]);
      expect(Buffer.from(serialize()).equals(bytes!)).toBe(true);
      expect(read(direct!)).toEqual(read(written!));
    }),
    { seed: 1, numRuns: 12 },
  );
});
