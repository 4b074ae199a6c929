/**
 * A program does all of a step before the simulator records the step's events. So the run is repeated twice: once to find the step
 * that belongs to an event, and once to stop the node before that step.
 */
import { spawnSync } from 'node:child_process';
import { isatty } from 'node:tty';
import type { AppContext } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import type { History } from '../../../history/history.js';
import { withoutStepLimit } from '../../../hosts/sim/step-limit.js';
import { formatTimestamp } from '../../../report/format.js';
import { discardLaunchedProcesses } from '../../../run/launcher.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { RunMoment } from '../../clusters/setup/inspect.js';
import { findFirstChangedEvent, type RepeatedRun, withRepeatedRun } from './repeat-run.js';

/** Stops `node` for a debugger, and lets the run go on to its end afterwards. Returns the exit code. Throws UsageError or NotSimulableError. */
export function debugNode(
  scenario: Scenario,
  history: History | undefined,
  moment: RunMoment,
  node: string,
  { onNotice }: Pick<AppContext, 'onNotice'>,
): number {
  const ids = scenario.nodes.map(({ id }) => id);
  if (!ids.includes(node)) throw unknownValueError('node', node, ids);
  const { step, difference } = findStep(scenario, history, moment, node);
  if (difference !== undefined)
    onNotice(
      `Note: the replay differs from the history from event #${difference} on, so this may not be the recorded state.`,
    );
  let steps = 0;
  let refusal: UsageError | undefined;
  function onStep(stepping: string, run: RepeatedRun): void {
    if (stepping !== node || !run.codeOf(node)?.canAnswer?.('debug') || steps++ !== step) return;
    const terminal = findTerminal();
    const answer = run.codeOf(node)!.query!('debug', terminal);
    const stopped = `${node} is stopped at ${formatTimestamp(run.now())}, before the step that follows event #${run.countEvents() - 1}.`;
    if (answer?.startsWith('ws://')) {
      onNotice(stopped);
      onNotice(`Debugger listening on ${answer}`);
      onNotice(`Attach your editor or chrome://inspect, or run: node inspect ${new URL(answer).host}`);
    } else if (answer === 'pdb' && terminal !== '') onNotice(stopped);
    else
      refusal = new UsageError(
        answer === 'pdb'
          ? '--inspect needs a terminal on stdin for a Python node, which stops in pdb.'
          : `${node} could not open its debugger.`,
      );
  }
  // A process keeps the limit with which it was started.
  discardLaunchedProcesses();
  try {
    withoutStepLimit(() => withRepeatedRun(scenario, (run) => run.advance(() => refusal !== undefined), onStep));
  } finally {
    discardLaunchedProcesses();
  }
  if (refusal !== undefined) throw refusal;
  if (steps <= step)
    throw new UsageError(`${node} did not stop, because the run does not repeat. Is the node deterministic?`);
  onNotice('The run has ended. It was not checked.');
  return difference === undefined ? EXIT.asExpected : EXIT.undecided;
}

/** Chooses the step in which the node produced the event. If it produced none, chooses its next step, or else its last. */
function findStep(scenario: Scenario, history: History | undefined, moment: RunMoment, node: string) {
  const isPast = (run: RepeatedRun) =>
    'event' in moment ? run.countEvents() > moment.event : run.now() >= moment.time;
  let before = 0;
  let hasLater = false;
  function onStep(stepping: string, run: RepeatedRun): void {
    if (stepping !== node || !run.codeOf(node)?.canAnswer?.('debug')) return;
    if (isPast(run)) hasLater = true;
    else before++;
  }
  function choose(run: RepeatedRun) {
    run.advance(() => hasLater);
    if (before === 0 && !hasLater)
      throw new UsageError(
        `--inspect needs a Node.js or Python program in the portable simulator, and ${node} runs none.`,
      );
    if (!isPast(run)) throw new UsageError(`--at: the run ends before that, with event #${run.countEvents() - 1}.`);
    if ('time' in moment) return { step: hasLater ? before : before - 1 };
    const own = run.readHistory();
    const { v, k } = own.kinds[own.kind[moment.event]];
    const isOutput = v === 'node' || v === 'disk' || ['send', 'garbled', 'exit'].includes(k);
    const isOwn = isOutput && own.processes[own.process[moment.event]]?.participant === node;
    const step = Math.max(0, isOwn || !hasLater ? before - 1 : before);
    return { step, difference: history && findFirstChangedEvent(history, own, moment.event) };
  }
  return withRepeatedRun<{ step: number; difference?: number | undefined }>(scenario, choose, onStep);
}

/** Returns the path of the terminal on stdin, or ''. A node has no terminal of its own. */
function findTerminal(): string {
  if (!isatty(0)) return '';
  return spawnSync('tty', { stdio: ['inherit', 'pipe', 'ignore'], encoding: 'utf8' }).stdout?.trim() ?? '';
}
