import { listUntolerated } from '../../../../checkers/evidence/faults/preconditions.js';
import { FAULT_KINDS, isOperatorKind } from '../../../history/fault-kinds.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { conditionsOf } from '../../../scenario/conditions.js';
import type { MemberFault } from '../adapter/api/members.js';
import type { MemberFaults } from '../faults/outside-plan.js';
import type { MemberHost } from '../members/member-host.js';
import type { Operator } from './operator.js';
import type { MemberReadiness } from './readiness.js';

/** Follows each fault on members from its beginning until the cluster has recovered from it. */
export interface RecoveryTracker extends MemberFaults {
  /** Returns whether a fault is active, or has ended but waits for the cluster to recover. */
  isDisturbed(): boolean;
  /** Returns the numbers of the faults that disturb the cluster now, and of all that have begun. */
  countFaults(): { current: number; total: number };
  /** Returns whether an active fault acts on a member, or cuts it off from most of its `peers`. */
  isImpaired(member: string, peers: readonly string[]): boolean;
}

interface RecoveryTrackerPorts extends Pick<MemberReadiness, 'noteListeners' | 'waitForRecovery' | 'waitForOperation'> {
  operator: Operator;
  blameAdapter(text: string): void;
  /** Returns whether a member has exited on its own. */
  hasExit(): boolean;
  /** Calls `then` once the beginning or the end of a fault has taken effect. */
  whenChanged(then: () => void): void;
  /** Reads the adapter's replies, while their errors can still be put down to the fault. */
  pollAdapters(): void;
}

/** After an outage of this many ns, a delay that doubles with each attempt may exceed `members.timeout`. */
const LONG_OUTAGE = 20e9;

export function createRecoveryTracker(run: RunContext, host: MemberHost, ports: RecoveryTrackerPorts): RecoveryTracker {
  const active = new Set<MemberFault>();
  const startTimes = new WeakMap<MemberFault, number>();
  let recovering = 0;
  let faultCount = 0;
  /** Added to `members.timeout`. It never falls, because a dead connection or a back-off may outlast several recoveries. */
  let extraTime = 0;

  function awaitRecovery(then: () => void): void {
    const faultsBefore = faultCount;
    // The wait begins anew after a later fault, and an exit is a violation already.
    const isPointless = () => active.size > 0 || faultCount > faultsBefore || ports.hasExit();
    ports.waitForRecovery(
      isPointless,
      (problem, member) => {
        if (problem !== undefined) return giveUp(problem, member);
        if (!isPointless()) ports.operator.noteRecovery();
        then();
      },
      extraTime,
    );
  }

  function giveUp(problem: string, member = 'the cluster'): void {
    const mistake = ports.operator.findPersistentError();
    if (mistake !== undefined) return ports.blameAdapter(mistake);
    const failure = ports.operator.failovers?.findFailure();
    if (failure !== undefined) return run.abort(`${failure}. Check the group's "failover", and its members' logs`);
    if (ports.operator.isUnproven())
      return run.abort(
        `${member} could not be replaced ${problem}. There was no other fault, so check the member's log, and the adapter's "leave" and "join"`,
      );
    const why = `${member} did not recover from a fault ${problem}`;
    const isChecked = run.header.checks.some(({ name }) => name === 'progress');
    const faults = run.scenario.faults.filter(({ number }) => run.firedFaults.has(number));
    const untolerated = listUntolerated({ ...run.header, conditions: conditionsOf({ ...run.scenario, faults }) });
    if (!isChecked || untolerated.length > 0) return run.abort(why);
    run.record({ v: 'run', k: 'unrecovered', why });
    run.advanceTo('stopping');
  }

  function changeFaults({ channels }: MemberFault, then: () => void): void {
    if (channels.length > 0) host.cut([...active].flatMap((fault) => fault.channels));
    ports.whenChanged(then);
  }

  /** Returns the function that ends a fault. It calls its argument with a function that later returns the hits. */
  function beginFault(fault: MemberFault, onBegun: () => void): (then: (countHits: CountHits) => void) => void {
    const finishMeasuring = host.measure?.(fault);
    activate(fault);
    changeFaults(fault, onBegun);
    return (then) => {
      let hits: number | undefined;
      finishMeasuring?.((measured) => (hits = measured));
      deactivate(fault);
      changeFaults(fault, () => then(() => hits));
    };
  }

  /** Like `beginFault`. An operation takes several steps, and may be ended before its first is over. */
  function beginOperation(fault: MemberFault, onBegun: () => void): (then: (countHits: CountHits) => void) => void {
    let hasBegun = false;
    let finish = () => {};
    activate(fault);
    const operation = ports.operator.begin(fault, () =>
      changeFaults(fault, () => {
        onBegun();
        hasBegun = true;
        finish();
      }),
    );
    return (then) => {
      finish = () => {
        operation.end();
        changeFaults(fault, () =>
          ports.waitForOperation(operation.isDone, ports.hasExit, (problem, member) =>
            problem === undefined ? then(operation.countHits) : giveUp(problem, member),
          ),
        );
      };
      deactivate(fault);
      if (hasBegun) finish();
    };
  }

  function activate(fault: MemberFault): void {
    ports.noteListeners();
    faultCount++;
    startTimes.set(fault, run.host.now());
    active.add(fault);
  }

  function deactivate(fault: MemberFault): void {
    const { isOutage, detectionTime = 0 } = FAULT_KINDS[fault.kind];
    const length = run.host.now() - startTimes.get(fault)!;
    const mayBackOff = isOutage && length >= LONG_OUTAGE;
    extraTime = Math.max(extraTime, detectionTime, mayBackOff ? 2e9 * Math.round(length / 1e9) : 0);
    active.delete(fault);
    recovering++;
  }

  return {
    isDisturbed: () => active.size + recovering > 0,
    countFaults: () => ({ current: active.size + recovering, total: faultCount }),
    isImpaired(member, peers) {
      const cut = [...active].flatMap(({ channels }) => channels.filter((ends) => ends.includes(member)).flat());
      const isCutOff = 2 * peers.filter((peer) => cut.includes(peer)).length > peers.length;
      return (
        isCutOff || [...active].some(({ kind, members }) => FAULT_KINDS[kind].isOutage && members.includes(member))
      );
    },
    begin(fault, onBegun) {
      const end = (isOperatorKind(fault.kind) ? beginOperation : beginFault)(fault, onBegun);
      return (onEnded) =>
        end((countHits) =>
          awaitRecovery(() => {
            ports.pollAdapters();
            recovering--;
            onEnded(countHits());
          }),
        );
    },
  };
}

type CountHits = () => number | undefined;
