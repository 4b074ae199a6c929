import { basename } from 'node:path';
import { userCommandsOf } from '../../run/user-programs.js';
import type { Scenario } from '../../scenario/scenario.js';

/** Why two runs of one seed may differ. */

const OUTSIDE_STATE = 'files outside TOUCHSTONE_DATA_DIR that change between runs';

export const USUAL_CAUSES = {
  python: [
    'iterating over a set of objects, or using id() or hash() of an object or of None: these depend on memory addresses',
    'time or random numbers from a C extension, such as an unseeded numpy generator',
    OUTSIDE_STATE,
  ],
  javascript: [
    'state on globalThis, on process or in a built-in module, which outlives a run',
    'time or random numbers from a native add-on, or WeakRef and FinalizationRegistry',
    OUTSIDE_STATE,
  ],
  native: [
    OUTSIDE_STATE,
    'rdrand or cpuid in code that is generated or unpacked at run time',
    'another limit in docs/simulator.md#what-it-cannot-see, or a bug in Touchstone. This is no evidence against your system',
  ],
  other: [
    'a real clock, a process ID, or random numbers that do not come from the link',
    'iterating over a hash map in random order (as in Go and Rust), or using threads or goroutines',
    'global variables that outlive an incarnation',
    OUTSIDE_STATE,
  ],
};

/** Guesses from the command of `node`, or else from any command of the scenario. */
export function guessLanguage(scenario: Scenario, node: string | undefined): keyof typeof USUAL_CAUSES {
  const [ownCommand] = userCommandsOf({ nodes: scenario.nodes.filter(({ id }) => id === node) });
  const words = (ownCommand ?? userCommandsOf(scenario).at(-1)!).map((word) => basename(word));
  if (words.some((word) => /^python[\d.]*$|\.py$/.test(word))) return 'python';
  return words.some((word) => /^node(js)?$|\.[cm]?[jt]s$/.test(word)) ? 'javascript' : 'other';
}
