import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CustomModel } from '../checkers/base/user-model.js';
import { readModelCalls } from '../checkers/evidence/calls/model-calls.js';
import { runChecker } from '../checkers/verdict/run-checker.js';
import { importOperations, type Operation, sourceFileOf } from '../src/api/histories.js';
import { run } from '../src/api/run.js';
import { adaptCustomModel } from '../src/app/check-selection.js';
import type { History } from '../src/history/history.js';
import { parseHistory } from '../src/history/io/read.js';
import { openSystemFile } from '../src/run/open-system.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { measureSeconds } from './parse-lines.js';

const SYSTEM = join(PACKAGE_ROOT, 'examples/waitlist/system.yaml');
const SIZES = [200, 20_000];
const ROUNDS = 9;

/**
 * Checks a run of the example against its model, and then the same operations as another tool's log. Prints the median times from
 * the parsed history to the verdict.
 */
export async function benchModels(): Promise<void> {
  const own = openSystemFile(SYSTEM).model!.model;
  // A log has neither a configuration nor `readOnly`.
  const model: CustomModel = { ...own, init: () => own.init({ seats: 2 }), isRead: ({ f }) => f === 'list' };
  const checker = adaptCustomModel(model, 'the model');

  function timeCheck(history: History): number {
    return measureSeconds(() => {
      if (runChecker(checker, history).verdict !== 'pass') throw new Error('the history must pass');
    });
  }

  for (const size of SIZES) {
    const bytes = await recordRun(size);
    const operations = toLog(parseHistory(bytes, 'history'));
    const rounds = Array.from({ length: ROUNDS }, () => [
      timeCheck(parseHistory(bytes, 'history')),
      timeCheck(importOperations(operations, { model })),
    ]);
    const [ofRun, ofLog] = [0, 1].map((i) => rounds.map((times) => times[i]).sort((a, b) => a - b)[ROUNDS >> 1]);
    const format = (seconds: number) => `${(1000 * seconds).toFixed(1)} ms`;
    console.log(
      `${size} operations: ${format(ofRun)} as a run, ${format(ofLog)} as a log, ratio ${(ofRun / ofLog).toFixed(2)}`,
    );
  }
}

function recordRun(operations: number): Promise<Uint8Array> {
  return inTempDir(async (out) => {
    const scenario = {
      scenario: 'busy',
      system: SYSTEM,
      workload: { clients: 5, operations },
      network: { delay: { exponential: '5ms' } },
    };
    const { history } = await run(scenario, { sim: true, out });
    return readFileSync(sourceFileOf(history!)!);
  });
}

function toLog(history: History): Operation[] {
  const events = readModelCalls(history, []).flatMap(({ process: client, f, input, output, invoke, end }) => {
    const process = history.participantOf(client);
    return [
      { row: invoke, operation: { process, type: 'invoke', f, value: input } },
      { row: end, operation: { process, type: 'ok', f, value: output } },
    ];
  });
  return events.sort((a, b) => a.row - b.row).map(({ operation }) => operation as Operation);
}
