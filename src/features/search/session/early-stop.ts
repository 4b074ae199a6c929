import { basename } from 'node:path';
import { escapeTerminal } from '../../../report/escape.js';
import type { Divergence } from '../../../run/determinism.js';
import { userCommandsOf } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { truncateText } from '../../../support/format-text.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { TRACED_RUNS } from '../explore/traced-runs.js';
import type { SearchStop } from '../explore/try-seeds.js';

/** Describes in one clause why no more seeds were run. */
export function describeEarlyStop(stop: SearchStop): string {
  if (stop.reason === 'failure') return `seed ${stop.seed} failed`;
  if (stop.reason === 'hang') return `a program hung on seed ${stop.seed}`;
  if (stop.reason === 'not-simulable') return `a program could not be simulated on seed ${stop.seed}`;
  const { row, node = 'the run' } = stop.divergence;
  const where = row < 0 ? 'in the header of the history' : `at event #${row}`;
  return `${node} is not deterministic: two runs of seed ${stop.seed} differ ${where}`;
}

/** Formats the first event that differs between two runs of one seed, and the usual causes in the user's language. */
export function formatDivergence(scenario: Scenario, divergence: Divergence): string[] {
  const headline = describeEarlyStop({ seed: divergence.seed, reason: 'nondeterministic', divergence });
  const [first, second] = excerptDifference(divergence.first, divergence.second);
  return [
    `${escapeTerminal(`${scenario.name}: ${headline}`)}.`,
    `  first run   ${first}`,
    `  second run  ${second}`,
    ...(hasNativeNodes(scenario) ? formatCallDifference(divergence).map((line) => `  ${line}`) : []),
    '  A seed cannot reproduce a failure until this is fixed. The usual causes are:',
    ...listUsualCauses(scenario, divergence).map((cause) => `  - ${cause}`),
    hasNativeNodes(scenario)
      ? '  A run without --sim needs no determinism.'
      : '  Or pass --simulator native, which controls more of them. A run without --sim needs no determinism.',
  ];
}

const MAX_CALL_LENGTH = 200;

/** Formats what `traceDivergence` has found. */
export function formatCallDifference({ calls }: Pick<Divergence, 'calls'>): string[] {
  if (calls === undefined)
    return [
      `Up to ${TRACED_RUNS} more runs showed no difference in their system calls. To trace others, set TOUCHSTONE_NATIVE_TRACE`,
      '(see docs/reference/native.md#tracing-calls).',
    ];
  const format = (label: string, line = '(the run had ended)') =>
    `  ${label.padEnd(9)} ${truncateText(escapeTerminal(line), MAX_CALL_LENGTH)}`;
  return [
    'The system calls of two more runs part here (machine, seconds since its start, thread, call):',
    ...calls.before.map((line) => format('both', line)),
    format('one', calls.first),
    format('the other', calls.second),
  ];
}

function listUsualCauses(scenario: Scenario, { node, first, second }: Divergence): string[] {
  const { file = '' } = scenario.definition;
  // Arguments and results come from the functions of a JavaScript system file.
  const isClientEvent = [first, second].every((line) => line?.includes('"v":"client"'));
  if (!isClientEvent || !/\.[cm]?[jt]s$/.test(file)) return USUAL_CAUSES[guessLanguage(scenario, node)];
  return [
    `Math.random(), Date or a global variable in a function of ${escapeTerminal(basename(file))}`,
    'randomness that does not come from the arguments of that function, such as int, oneOf, random and unique',
  ];
}

const OUTSIDE_STATE = 'files outside TOUCHSTONE_DATA_DIR that change between runs';

const USUAL_CAUSES = {
  'built-in': [
    'time or randomness from a source other than node.now(), node.random() and node.after()',
    'state that is kept between runs, or an unstable iteration order',
  ],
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
function guessLanguage(scenario: Scenario, node: string | undefined): keyof typeof USUAL_CAUSES {
  if (hasNativeNodes(scenario)) return 'native';
  const [ownCommand] = userCommandsOf({ nodes: scenario.nodes.filter(({ id }) => id === node) });
  const words = (ownCommand ?? userCommandsOf(scenario).at(-1))?.map((word) => basename(word));
  if (words === undefined) return 'built-in';
  if (words.some((word) => /^python[\d.]*$|\.py$/.test(word))) return 'python';
  return words.some((word) => /^node(js)?$|\.[cm]?[jt]s$/.test(word)) ? 'javascript' : 'other';
}

const MAX_EXCERPT_LENGTH = 300;

/** Shortens two history lines to the part in which they start to differ. An absent line is the end of its run. */
export function excerptDifference(first: string | undefined, second: string | undefined): [string, string] {
  let equal = 0;
  while (first !== undefined && equal < first.length && first[equal] === second?.[equal]) equal++;
  const start = equal < MAX_EXCERPT_LENGTH - 40 ? 0 : equal - MAX_EXCERPT_LENGTH / 2;
  const excerpt = (line: string | undefined): string => {
    if (line === undefined) return '(the run had ended)';
    const end = start + MAX_EXCERPT_LENGTH;
    return escapeTerminal(`${start > 0 ? '…' : ''}${line.slice(start, end)}${line.length > end ? '…' : ''}`);
  };
  return [excerpt(first), excerpt(second)];
}
