import { join } from 'node:path';
import { compare } from '../../../checkers/compare/checker.js';
import { concludeRun } from '../../../checkers/core/obligations/conclude.js';
import { isNote } from '../../../checkers/core/obligations/obligation.js';
import { runChecker } from '../../../checkers/core/run-checker.js';
import { createRunHeader } from '../../../src/engine/run/header.js';
import { SCENARIO_CONTEXT } from '../../../src/engine/run/open-scenario.js';
import { openSystemFile } from '../../../src/engine/run/open-system.js';
import type { RunResult } from '../../../src/engine/run/result.js';
import { parseScenario } from '../../../src/engine/scenario/parse.js';
import type { Scenario } from '../../../src/engine/scenario/scenario.js';
import { runTrials } from '../../../src/engine/service/perform/run-trials.js';
import type { TrialPorts } from '../../../src/engine/service/perform/service-state.js';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import type { StoreChange } from '../../../src/history/store-changes.js';
import type { ClientSession, OperationCompletion } from '../../../src/runtime/clients/session.js';
import type { PlannedFault } from '../../../src/runtime/faults/fault.js';
import { createEventQueue } from '../../../src/runtime/hosts/sim/event-queue.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { createFakeMachines, type FakeClock, MEMBER } from './machines.js';
import type { FakeService } from './program.js';

/** Runs the real trials and their checker on a fake service, in milliseconds. It stands in for the parts of a run that trials use. */

type FakeMachines = ReturnType<typeof createFakeMachines>;
type Operation = 'pay' | 'cancel';

const SYSTEM = openSystemFile(join(PACKAGE_ROOT, 'test/support/fake-service/system.yaml'));
const CLIENTS = ['c1', 'c2'];

/** Returns a scenario that races two operations, or breaks one. */
export function createFakeScenario(operations: readonly Operation[], settings: object = {}): Scenario {
  const requests = operations.map((name, i) => ({ client: CLIENTS[i], at: MEMBER, do: name }));
  const tested = requests.length > 1 ? { races: [requests] } : { breaks: requests };
  const source = { scenario: 'fake', system: SYSTEM.name, trials: { ...tested, wait: '100ms', ...settings } };
  return parseScenario(JSON.stringify(source), 'fake.yaml', SCENARIO_CONTEXT, SYSTEM);
}

/** With the host `nats`, the trials wait as they do in real time. */
export function runFakeService(service: FakeService, scenario: Scenario, host: RunResult['host'] = 'sim'): RunResult {
  const queue = createEventQueue();
  const clock: FakeClock = { now: queue.now, schedule: queue.schedule };
  const machines = createFakeMachines(service, clock);
  const events: EventLine[] = [];
  const record = (event: EventLine) => events.push(event) - 1;
  const system = scenario.definition;
  const header = createRunHeader(scenario, system, { run: 'fake', host, identities: 'enforced' });
  const faults = new Map<number, PlannedFault>();
  let isDone = false;

  const ports = {
    run: {
      scenario,
      system,
      header,
      host: { kind: host, ...clock },
      scheduleTimeout: clock.schedule,
      firedFaults: machines.firedFaults,
      record,
      phase: () => 'working',
    },
    context: {
      ...clock,
      nodes: [MEMBER],
      clients: new Map(CLIENTS.map((name) => [name, createClient(name, machines, clock, scenario, record)])),
      results: { fill: (request: object) => request },
      eventCount: () => events.length,
      addFault: (fault: PlannedFault) => faults.set(fault.number, fault),
      toggleFault(change: 'begin' | 'end', number: number) {
        const fault = faults.get(number);
        if (fault) (change === 'begin' ? machines.beginFault : machines.endFault)(fault);
      },
      awaitFaults: (then: () => void) => then(),
    },
    members: createSupervisor(machines, clock),
  };
  runTrials(ports as unknown as TrialPorts, () => (isDone = true));
  while (!isDone) if (!queue.step()) throw new Error('the trials wait for something that never happens');

  const log = historyFromEvents({ ...header, clients: CLIENTS }, events);
  const checks = [runChecker(compare, log)];
  const verdict = concludeRun(checks, [{ name: 'compare', options: {}, named: false }], log);
  const asExpected = verdict.verdict === 'pass';
  return { scenario, seed: 1, host, history: 'fake', log, stepRows: [], checks, unmet: [], verdict, asExpected };
}

/** Returns the verdict with its reason, the notes and what was not tested, as one line. */
export function describeFakeRun({ verdict, checks }: RunResult): string {
  const { omissions = [] } = checks[0].coverage.comparison ?? {};
  const remarks = [...omissions, ...verdict.obligations.flatMap((one) => (isNote(one) ? one.why! : []))];
  return [verdict.verdict === 'pass' ? 'pass' : `${verdict.verdict}: ${verdict.because}`, ...remarks].join('; ');
}

function createClient(
  node: string,
  machines: FakeMachines,
  { now, schedule }: FakeClock,
  { limits }: Scenario,
  record: (event: EventLine) => number,
): Pick<ClientSession, 'perform'> {
  return {
    perform({ name }, done) {
      const invoke = record({ v: 'client', k: 'invoke', node, body: JSON.stringify({ do: name }) });
      let hasEnded = false;
      function end(ending: Pick<OperationCompletion, 'kind' | 'result' | 'why' | 'timedOut'>): void {
        if (hasEnded) return;
        hasEnded = true;
        // The checker reads the outcome from the event of the trial.
        done({ ...ending, invoke, row: record({ v: 'client', k: 'ok', node, body: '{}' }), tx: undefined });
      }
      schedule(now() + limits.timeout, () => end({ kind: 'info', result: {}, why: 'timeout', timedOut: true }));
      machines.send(name as Operation, (status) =>
        end(
          status === undefined
            ? { kind: 'info', result: {}, why: 'connection reset' }
            : { kind: 'ok', result: { status } },
        ),
      );
    },
  };
}

function createSupervisor(machines: FakeMachines, { now, schedule }: FakeClock) {
  const { store } = machines;
  let saved = new Map<string, number>();
  const rowsOf = (value: number | undefined) => (value === undefined ? [] : [{ value }]);
  const hooks = {
    'save-state'() {
      saved = new Map(store);
      return { omissions: [] };
    },
    'read-state': (): StoreChange[] =>
      [...store]
        .filter(([name, value]) => value !== saved.get(name))
        .map(([name, value]) => ({ name, kind: 'key', added: rowsOf(value), removed: rowsOf(saved.get(name)) })),
    'restore-state'() {
      store.clear();
      for (const [key, value] of saved) store.set(key, value);
    },
  };
  function waitBetweenRequests(then: () => void): void {
    if (machines.isBusy()) schedule(now() + 1e6, () => waitBetweenRequests(then));
    else then();
  }
  return {
    wire: machines.wire,
    hasExit: machines.hasExit,
    settling: { waitBetweenRequests, listAbandoned: () => [] },
    callAdapter: ({ hook }: { hook: keyof typeof hooks }, _timeout: number, then: (reply: object) => void) =>
      then({ value: hooks[hook]() }),
    restartAll(then: () => void) {
      machines.restartWithEmptyStore();
      then();
    },
  };
}
