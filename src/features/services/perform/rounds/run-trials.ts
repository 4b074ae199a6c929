import type { TrialsEvent } from '../../../../history/trial-events.js';
import { createScenarioDriver } from '../../../../run/drivers/scenario-driver.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { joinWithAnd } from '../../../../support/text/format-text.js';
import { hasSavedStore } from '../../../clusters/members/section.js';
import type { Unsteadiness } from '../../compare/serial-runs.js';
import { describeTrialReply, formatWaiver } from '../../compare/trial-results.js';
import { trialsOf } from '../../definition/trials.js';
import { chooseTrialPace, type TrialPace, toDryRunPace } from '../../waits.js';
import { UNMOVED_COUNTERS } from '../controls/moved-counters.js';
import { beginRound, NewRoundError, RememberedError, type Round, UnsteadyError } from '../controls/round.js';
import { type CrossTrialState, createCrossTrialState } from '../trial/cross-trial-state.js';
import { awaitCallback, startTask, type TrialTask } from '../trial/task.js';
import { RepeatedGivenError, RestoreError, TrialError, type TrialPorts } from '../trial/trial-ports.js';
import { createTrialRunner, type TrialMode, type TrialRunner } from '../trial/trial-runner.js';
import { repeatUntilServed, undoPreparation } from '../trial/unserved-requests.js';
import { runRound } from './run-round.js';
import { watchSerialRuns } from './watch-serial-runs.js';

/**
 * Runs the trials of a scenario in the cheapest way in which its serial runs repeat. A round is a set of serial runs and the trials that are
 * compared with them. It is unusable if two equal serial runs differ, and the next of these attempts then begins a new one:
 *
 * 1. `usual` restores the stores between trials, which is fastest.
 * 2. `anew` prepares the state again. On members that scenarios share, a token may have expired since an earlier scenario got it.
 * 3. `longer` waits a few seconds after each request. A member may send its writes in batches, whose period no trace shows.
 * 4. `given` prepares the state for each trial. A member may cache the session from `given`, and each trial then gets another.
 * 5. `slow` waits long after each request, in case its work had not ended.
 * 6. `fresh` starts the members anew for each trial, in case one remembers earlier trials.
 *
 * An attempt is skipped if it cannot help:
 *
 *   The round has ended because                                  Skipped
 *   equal runs left different data (UnsteadyError)               nothing
 *   an equal request was once refused (UnsteadyError)            longer and slow
 *   a store could not be restored (RestoreError)                 longer, given and slow
 *   a value comes from a member's memory (RememberedError)       all but fresh
 *   `given` has failed when it was repeated                      all but fresh
 *   no request changed a store, and there is a final read        all but fresh
 *
 * Once most scenarios of an operation have needed `longer` or `slow`, all its later ones begin with that wait.
 *
 * `given` is the list of setup requests, such as a login. The scenario's own steps follow it, and prepare the state for the trials.
 */

type Attempt = TrialMode & { name: 'usual' | 'anew' | 'longer' | 'given' | 'slow' | 'fresh' };

const waitsLonger = ({ name }: Attempt) => name === 'longer' || name === 'slow';

interface Progress {
  /** The current attempt. */
  attempt: Attempt;
  /** The latest round. */
  round?: Round;
  lastTest?: string;
  /** Set if the latest attempt that failed did so because a store could not be restored. */
  restoreError?: string | undefined;
}

/** Runs the trials on members that serve only this scenario. Returns a function that describes the current stage, for progress reports. */
export function runTrials(ports: TrialPorts, done: () => void): () => string {
  const { scenario } = ports.run;
  const { perform, describeStage } = createTrials(ports, createCrossTrialState(ports));
  function* prepareAgain(): TrialTask {
    yield* awaitCallback<boolean>((then) => undoPreparation(ports, then));
    yield* awaitCallback((then) => createScenarioDriver(scenario).start(ports.context, then));
  }
  function* runAll(): TrialTask {
    // The steps that prepare the state may have come while the service was still starting ("unserved"), and are then undone and sent
    // again. That is not needed after `given`, which waits for the service.
    const wasUnserved = scenario.given === undefined && ports.members.firstAnswer.countUnserved() > 0;
    if (wasUnserved) yield* repeatUntilServed(ports, prepareAgain);
    yield* perform();
    done();
  }
  startTask(ports, runAll());
  return describeStage;
}

export type PreparedTrials = ReturnType<typeof createTrials>;

/**
 * Sets up the trials of one scenario, whose state must have been prepared. `perform` runs them. Scenarios on shared members pass the
 * same `crossTrial`, so that one can reuse ("borrow") the serial runs of another.
 */
export function createTrials(ports: TrialPorts, crossTrial: CrossTrialState) {
  const { run } = ports;
  const pace = chooseTrialPace(run.scenario, run.host.kind);
  const attempts = listAttempts(ports, crossTrial, pace);
  const progress: Progress = { attempt: attempts[0] };
  const runner = createTrialRunner(ports, crossTrial, pace, () => progress.attempt);

  /** Runs all trials, and records how they have ended. */
  function* perform(): TrialTask<TrialsEvent> {
    const firstNumber = crossTrial.trialCount + 1;
    const problem = yield* tryAttempts(runner, attempts, progress);
    const { attempt, round, restoreError, lastTest } = progress;
    if (attempts[0].wait === pace.wait) rememberWait(crossTrial, run.scenario, attempt);
    const fromEarlierScenarios = crossTrial.usedSerialRuns.filter(
      ({ observation }) => observation.number < firstNumber,
    );
    // Only a first round reuses the runs of other scenarios.
    const borrowedRuns = round?.number === 1 ? fromEarlierScenarios.length : 0;
    const ending: TrialsEvent = {
      omissions: [...runner.state.omissions, ...(crossTrial.unmoved ? [UNMOVED_COUNTERS] : [])],
      ...(attempt.name === 'fresh' && { neededFreshMembers: true, ...(restoreError && { restoreError }) }),
      ...(borrowedRuns > 0 && { borrowedRuns }),
      ...(round && round.withdrawn.length > 0 && { withdrawn: round.withdrawn }),
      ...(problem && { problem, lastTest }),
    };
    run.record({ v: 'run', k: 'trials', body: JSON.stringify(ending) });
    return ending;
  }

  function describeStage(): string {
    if (pace.isRealTime && !pace.isHurried) return 'in trials that wait for all of the patience';
    return progress.attempt.usesFreshMembers ? 'in trials, each with fresh members' : 'in trials and serial runs';
  }

  /** Returns a runner with the short waits of `conform --dry-run`. With `isQuiet`, idle members are known to change nothing. */
  function createDryRunner(isQuiet: boolean): TrialRunner {
    const dryPace = toDryRunPace(pace, isQuiet);
    return createTrialRunner(ports, crossTrial, dryPace, () => ({ usesFreshMembers: false, wait: dryPace.wait }));
  }

  return { perform, watchSerialRuns: () => watchSerialRuns(runner), createDryRunner, describeStage };
}

/** One slow scenario may be due to the other operation of its pair. */
const SLOW_LEAD = 2;

function listOperations(scenario: Scenario): string[] {
  const trials = trialsOf(scenario);
  return [...new Set([...trials!.races.flat(), ...trials!.breaks].map(({ operation }) => operation))];
}

function rememberWait({ neededWaits }: CrossTrialState, scenario: Scenario, attempt: Attempt): void {
  for (const name of listOperations(scenario)) {
    const { lead, wait } = neededWaits.get(name) ?? { lead: 0, wait: 0 };
    neededWaits.set(name, waitsLonger(attempt) ? { lead: lead + 1, wait: attempt.wait } : { lead: lead - 1, wait });
  }
}

/**
 * Lists the attempts that apply to this scenario. All use fresh members if no store can be saved, if the scenario asks for that, or if it
 * has `readsAfter`: reads that show the members' memory, which a restore does not reset.
 */
function listAttempts(
  { run: { scenario }, prepareAnew }: TrialPorts,
  { givenLimits, neededWaits }: CrossTrialState,
  { wait: statedWait, batch, slowWait }: TrialPace,
): Attempt[] {
  const { fresh, readsAfter } = trialsOf(scenario)!;
  const usesFreshMembers = !hasSavedStore(scenario) || fresh === true || readsAfter !== undefined;
  const known = listOperations(scenario).flatMap((name) => neededWaits.get(name) ?? []);
  const wait = Math.max(statedWait, ...known.flatMap((one) => (one.lead >= SLOW_LEAD ? one.wait : [])));
  const canRepeatGiven = !givenLimits.isUnrepeatable && !usesFreshMembers;
  const attempts: Attempt[] = [{ name: 'usual', usesFreshMembers, wait }];
  if (canRepeatGiven && prepareAnew) attempts.push({ name: 'anew', usesFreshMembers, wait });
  if (wait < batch && 2 * batch < slowWait) attempts.push({ name: 'longer', usesFreshMembers, wait: batch });
  if (canRepeatGiven && scenario.given?.length)
    attempts.push({ name: 'given', usesFreshMembers, repeatsGiven: true, wait });
  if (slowWait > wait) attempts.push({ name: 'slow', usesFreshMembers, wait: slowWait });
  if (!usesFreshMembers) attempts.push({ name: 'fresh', usesFreshMembers: true, wait });
  return attempts;
}

/** Why an attempt has given no usable round. */
interface Setback {
  /** A sentence for the user. */
  cause: string;
  /** The later attempts that would end in the same way. */
  useless: Attempt['name'][];
  restoreError?: string;
}

const ON_USED_MEMBERS: Attempt['name'][] = ['anew', 'longer', 'given', 'slow'];

/** The data may be where only the final read shows it, and that is sent only to fresh members. */
const NO_STORED_CHANGE: Setback = {
  cause: 'No request changed a store, but the final read may show a change',
  useless: ON_USED_MEMBERS,
};

/** Applies the table at the top of the file to a failed restore or to unequal serial runs. Any other error is thrown again. */
function toSetback(error: unknown, { usesFreshMembers }: Attempt): Setback {
  if (error instanceof RestoreError)
    return { cause: `Touchstone ${error.message}`, useless: ['longer', 'given', 'slow'], restoreError: error.message };
  if (!(error instanceof UnsteadyError)) throw error;
  const cause = describeUnsteadiness(error.unsteadiness);
  if (error.unsteadiness.requests !== undefined) return { cause, useless: ['longer', 'slow'] };
  return { cause, useless: error instanceof RememberedError && !usesFreshMembers ? ON_USED_MEMBERS : [] };
}

/**
 * Makes the attempts in order, until one has given a usable round. Returns the message of a TrialError, which ends the trials early.
 * If no round is usable, it still returns undefined, and leaves the verdict on the last round to the checker.
 */
function* tryAttempts(
  runner: TrialRunner,
  attempts: readonly Attempt[],
  progress: Progress,
): TrialTask<string | undefined> {
  const { ports, crossTrial } = runner;
  const useless = new Set<Attempt['name']>();
  let setback: Setback | undefined;
  for (const attempt of attempts) {
    if (useless.has(attempt.name)) continue;
    progress.attempt = attempt;
    try {
      yield* prepareAttempt(runner, attempt, setback?.cause);
      const hasEffect = yield* runAttempt(runner, progress);
      if (hasEffect || ports.run.system.finalRead === undefined) break;
      setback = NO_STORED_CHANGE;
    } catch (error) {
      if (error instanceof TrialError) return error.message;
      if (error instanceof RepeatedGivenError) {
        crossTrial.givenLimits.isUnrepeatable = true;
        // The state is only half prepared, so nothing but fresh members can follow.
        setback = { ...setback!, useless: ON_USED_MEMBERS };
      } else setback = toSetback(error, attempt);
      // No later scenario may reuse the serial runs of an unusable round.
      crossTrial.saved?.serialRuns.clear();
    }
    progress.restoreError = setback.restoreError;
    for (const name of setback.useless) useless.add(name);
  }
  return undefined;
}

function* prepareAttempt(runner: TrialRunner, attempt: Attempt, cause: string | undefined): TrialTask {
  const { name, usesFreshMembers } = attempt;
  const { run, prepareAnew } = runner.ports;
  const why = name === 'usual' ? explainOwnMembers(run.scenario) : name === 'fresh' ? cause : undefined;
  if (why !== undefined) run.notify(`Note: each trial gets fresh members, which is slow. ${why}.`);
  // Work that has outlasted the short wait must end first, or else it would spoil the next serial run too.
  if (waitsLonger(attempt) && !usesFreshMembers) yield* runner.settle();
  if (name === 'anew') {
    yield* prepareAnew!();
    runner.state.forget();
  }
}

/** Returns why a scenario needs fresh members from its first trial on, unless it asks for them itself. */
function explainOwnMembers(scenario: Scenario): string | undefined {
  if (!hasSavedStore(scenario))
    return 'No store can be restored. To avoid this, start the database with "use", or add the key "state"';
  return trialsOf(scenario)!.readsAfter && "A read answers from a member's memory. To avoid this, turn off that cache";
}

/**
 * Runs a round, and returns whether any request has changed the state. An experiment within the round, such as a fresh start, may change the
 * state from which its runs begin. It then throws NewRoundError, and the same attempt begins another round.
 */
function* runAttempt(runner: TrialRunner, progress: Progress): TrialTask<boolean> {
  const { pace, crossTrial } = runner;
  const plannedAttempt = progress.attempt;

  /**
   * The scenario's wait was measured on members that had just started. The present members may be faster, so the wait is shortened once,
   * to just above `background`: the ns for which their work was seen to go on after a reply.
   */
  function onMeasured(background: number): void {
    const { attempt } = progress;
    if (attempt !== plannedAttempt || attempt.name !== 'usual' || attempt.usesFreshMembers) return;
    progress.attempt = { ...attempt, wait: Math.min(pace.wait, Math.round(background) + pace.shortest) };
  }

  function onTest(name: string): void {
    progress.lastTest = name;
  }

  for (;;) {
    try {
      progress.round = beginRound(runner, (progress.round?.number ?? 0) + 1);
      return yield* runRound(progress.round, { onMeasured, onTest });
    } catch (error) {
      if (!(error instanceof NewRoundError)) throw error;
      crossTrial.saved?.serialRuns.clear();
    }
  }
}

function describeUnsteadiness({ paths, requests }: Unsteadiness): string {
  if (requests === undefined)
    return `After a restore, the same requests left other data in ${joinWithAnd(paths)}. A member may cache it. Only if that data does not matter, add: ${formatWaiver('ignore', paths)}`;
  const [first, second] = requests.map(describeTrialReply);
  return `After a restore, the same "${requests[0].operation}" once ${first} and once ${second}. Turn off a cache or a rate limit in the members' memory, or let tokens and codes last longer`;
}
