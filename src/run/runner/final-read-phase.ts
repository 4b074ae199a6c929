import { isDeepStrictEqual } from 'node:util';
import { traitsOf } from '../../history/traits.js';
import type { FinalRead } from '../../system/system.js';
import { type ActiveRun, awaitRunSettled, type PhaseHandler, recordSettled } from './active-run.js';
import { createRoundReader } from './agreed-reads.js';
import { isNodeUndisturbed } from './components.js';
import {
  type Confirmation,
  type DumpedState,
  type FinalReadPlan,
  type NodeLiveness,
  runFinalReads,
} from './final-reads.js';
import { readInRounds } from './read-in-rounds.js';
import type { RunContext } from './run-context.js';
import { findLongTimer } from './timer-wait.js';
import { suggestsUnfinishedWork } from './unfinished-work.js';

/** Reads the final balances from every node, and queries the transactions whose outcome is unknown. */
export const finalReadPhase: PhaseHandler = {
  enter(active) {
    const { run } = active;
    const { finalRead, spec } = run.system;
    if (finalRead !== undefined) return awaitUnreadWork(active, () => readOpenSystem(active, finalRead));
    if (!traitsOf(spec).hasStandardFinalRead) return awaitUnreadWork(active, () => endFinalReads(active));
    // Built-in nodes in the simulator never stall, and the default `quiet` covers their timers.
    let mayRepeat = run.host.kind !== 'sim' || run.scenario.nodes.some((node) => 'command' in node.run);
    if (mayRepeat) run.scheduleTimeout(run.host.now() + run.scenario.limits.settle, () => (mayRepeat = false));
    readFinalState(active, () => mayRepeat);
  },
  isWaitingFor: ({ clients }, id) => id === clients.harnessTarget(),
};

/** A periodic timer never ends, so a run waits for at most this many. */
const MAX_AWAITED_TIMERS = 30;

/** Lets the long timers of a user's nodes fire, unless the final reads can show that work is left. */
function awaitUnreadWork(active: ActiveRun, then: () => void): void {
  const { host, scenario, system, header, phase } = active.run;
  const isUnread = system.finalRead === undefined || system.spec.delivery !== undefined;
  if (!isUnread || header.custom === undefined || traitsOf(system.spec).hasAdapterErrors) return then();
  const since = host.now();
  function awaitNext(count: number): void {
    const due = findLongTimer(host, scenario.limits.quiet, since);
    if (due === undefined || !active.isSettled || count === MAX_AWAITED_TIMERS) return then();
    // The timer's messages take a moment to appear.
    host.schedule(due + scenario.limits.quiet, () =>
      awaitRunSettled(active, (inTime) => {
        if (phase() !== 'final reads') return;
        recordSettled(active, inTime);
        awaitNext(count + 1);
      }),
    );
  }
  awaitNext(0);
}

/** A new pending message restarts the reads only once, because each read may publish one. */
function readOpenSystem(active: ActiveRun, finalRead: FinalRead, mayRestart = active.isSettled): void {
  const { run, components } = active;
  const { work } = components.participants;
  readInRounds(run, components, createRoundReader(run, components, finalRead, active.isSettled), () => {
    if (!mayRestart || !work.hasNewMessage()) return endFinalReads(active);
    work.wait(() => {
      recordSettled(active, true);
      readOpenSystem(active, finalRead, false);
    });
  });
}

function endFinalReads(active: ActiveRun): void {
  const unfinished = active.components.participants.work.findUnfinished();
  if (unfinished !== undefined) active.run.record({ v: 'run', k: 'pending', body: JSON.stringify(unfinished) });
  if (unfinished?.isPremature) active.isSettled = false;
  active.run.advanceTo('stopping');
}

/** The pause before the final reads are repeated, in multiples of `limits.quiet`. */
const PAUSE_BEFORE_REREAD = 4;

/**
 * Silence does not prove that nodes have finished: their timers may be longer than `limits.quiet`. So if they seem
 * to have work left, this gives them more time and reads again, until two successive reads agree.
 */
function readFinalState(active: ActiveRun, mayRepeat: () => boolean, previous?: DumpedState): void {
  const { run, components, isSettled, hasTimedOut } = active;
  const { clients, detector, relay } = components;
  const liveness: NodeLiveness = {
    isSuspected: (node) => detector?.isSuspected(node) === true,
    isUndisturbed: (node) => isNodeUndisturbed(components, node),
  };
  const activityBefore = relay.activityCount();
  let premature: DumpedState | undefined;
  const plan: FinalReadPlan = {
    nodes: run.header.nodes,
    accounts: run.header.accounts,
    // In an active system, an outcome could change between the dumps and the query.
    unresolved: hasTimedOut ? [] : clients.unresolved,
    confirmation: isSettled ? undefined : planConfirmation(run, clients.acknowledged),
    isPremature(dumped) {
      if (!isSettled || !mayRepeat() || isDeepStrictEqual(dumped, previous)) return false;
      if (relay.activityCount() > activityBefore || suggestsUnfinishedWork(dumped, clients, run.placement.latest))
        premature = dumped;
      return premature !== undefined;
    },
  };
  runFinalReads(clients.harness, plan, liveness, () => {
    if (premature === undefined) return run.advanceTo('stopping');
    const { quiet, settle } = run.scenario.limits;
    active.isSettled = false;
    run.scheduleTimeout(run.host.now() + Math.min(PAUSE_BEFORE_REREAD * quiet, settle), () =>
      awaitRunSettled(active, (inTime) => {
        if (run.phase() !== 'final reads') return;
        recordSettled(active, inTime);
        readFinalState(active, mayRepeat, premature);
      }),
    );
  });
}

function planConfirmation(run: RunContext, acknowledged: Confirmation['acknowledged']): Confirmation | undefined {
  const name = run.system.spec.recency?.latest?.[0];
  if (name === undefined) return undefined;
  const read = { name, operation: run.system.operations[name]! };
  const { holders } = run.placement.latest;
  return { acknowledged, read, holders, now: run.host.now, budget: run.scenario.limits.timeout };
}
