import { join } from 'node:path';
import { isNote } from '../../../checkers/base/obligation.js';
import { concludeRun } from '../../../checkers/verdict/obligations/conclude.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import {
  createFirstAnswerWatch,
  type FirstAnswerWatch,
} from '../../../src/features/clusters/supervision/first-answer.js';
import { compare } from '../../../src/features/services/compare/checker.js';
import { findComparisonFinding } from '../../../src/features/services/compare/findings/explain-finding.js';
import type { ComparisonPreview } from '../../../src/features/services/perform/rounds/preview.js';
import { runTrials } from '../../../src/features/services/perform/rounds/run-trials.js';
import { shareMembers } from '../../../src/features/services/perform/sessions/shared-members.js';
import {
  type EventRange,
  type TimedEvent,
  writeExcerpt,
} from '../../../src/features/services/perform/trial/excerpt.js';
import { startTask, type TrialTask } from '../../../src/features/services/perform/trial/task.js';
import type { TrialPorts } from '../../../src/features/services/perform/trial/trial-ports.js';
import { markBeforePreparation } from '../../../src/features/services/perform/trial/unserved-requests.js';
import type { EventLine } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { parseHistory } from '../../../src/history/io/read.js';
import type { CompareSettings } from '../../../src/history/trial-events.js';
import { createEventQueue } from '../../../src/hosts/sim/event-queue.js';
import { createScenarioDriver } from '../../../src/run/drivers/scenario-driver.js';
import { createRunHeader } from '../../../src/run/header.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import type { RunResult } from '../../../src/run/result.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { ClientSession, OperationCompletion } from '../../../src/system/clients/session.js';
import type { PlannedFault } from '../../../src/system/faults/fault.js';
import { createFakeMachines, MEMBER } from './machines.js';
import type { FakeClock } from './network.js';
import type { FakeOperation, FakeService } from './program.js';
import type { StateHookCall } from './store.js';

/** Runs the real trials and their checker on a fake service, in milliseconds. It stands in for the parts of a run that trials use. */

type FakeMachines = ReturnType<typeof createFakeMachines>;
/** An operation, alone or with its arguments. */
export type FakeScenarioRequest = FakeOperation | Partial<Record<FakeOperation, object>>;

/** The section `compare` of the system file, and any keys of the scenario's `trials`. */
interface FakeSettings extends Record<string, unknown> {
  compare?: CompareSettings;
  reads?: FakeOperation[];
  readsAfter?: FakeOperation[];
  /** Whether the second operation follows the first, and races with its background work. */
  follows?: boolean | undefined;
}

const SYSTEM = openSystemFile(join(PACKAGE_ROOT, 'test/support/fake-service/system.yaml'));
const CLIENTS = ['c1', 'c2'];

/** Returns a scenario that races two operations, or injects faults into one. The operations `after` prepare its state. */
export function createFakeScenario(
  operations: readonly FakeScenarioRequest[],
  { compare, reads, readsAfter, follows, ...settings }: FakeSettings = {},
  after: readonly FakeOperation[] = [],
): Scenario {
  const requests = operations.map((name, i) => ({
    client: CLIENTS[i],
    at: MEMBER,
    do: name,
    ...(follows && i > 0 && { follows }),
  }));
  const tested = requests.length > 1 ? { races: [requests] } : { breaks: requests };
  const toStep = (name: FakeOperation) => ({ client: CLIENTS[0], at: MEMBER, do: name });
  const source = {
    scenario: 'fake',
    system: SYSTEM.name,
    ...(after.length > 0 && { steps: after.map(toStep) }),
    trials: { ...tested, reads: reads?.map(toStep), readsAfter: readsAfter?.map(toStep), wait: '100ms', ...settings },
  };
  const system = compare ? { ...SYSTEM, spec: { ...SYSTEM.spec, compare } } : SYSTEM;
  return parseScenario(JSON.stringify(source), 'fake.yaml', SCENARIO_CONTEXT, system);
}

/** With the host `nats`, the trials wait as they do in real time. */
export function runFakeService(service: FakeService, scenario: Scenario, host: RunResult['host'] = 'sim'): RunResult {
  const { ports, header, events, runUntil } = deployFakeService(service, scenario, host);
  runUntil((done) => markBeforePreparation(ports, done));
  if (scenario.steps?.length) runUntil((done) => createScenarioDriver(scenario).start(ports.context, done));
  runUntil((done) => runTrials(ports, done));
  return checkFakeRun(
    scenario,
    historyFromEvents(
      header,
      events.map(({ event }) => event as EventLine),
    ),
  );
}

/** Starts the service once. `compare` then runs a scenario on it as `conform` does, and checks its excerpt. `preview` is a dry run. */
export function shareFakeService(service: FakeService, first: Scenario, host: RunResult['host'] = 'sim') {
  const { ports, header, events, runUntil, notices } = deployFakeService(service, first, host);
  const shared = shareMembers(ports);
  function compare(scenario: Scenario): RunResult {
    let ranges: EventRange[] = [];
    function* task(done: () => void): TrialTask {
      ranges = (yield* shared.compare(scenario)).ranges ?? shared.listEventRanges();
      done();
    }
    runUntil((done) => startTask(ports, task(done)));
    const own = createRunHeader(scenario, scenario.definition, header);
    return checkFakeRun(
      scenario,
      parseHistory(writeExcerpt({ ...own, clients: CLIENTS }, events, ranges, true), 'fake'),
    );
  }
  function preview(...scenarios: Scenario[]): ComparisonPreview {
    let result: ComparisonPreview;
    function* task(done: () => void): TrialTask {
      result = yield* shared.preview(scenarios);
      done();
    }
    runUntil((done) => startTask(ports, task(done)));
    return result!;
  }
  return {
    compare,
    preview,
    now: ports.context.now,
    notices,
    sleep: (ns: number) => runUntil((done) => ports.context.schedule(ports.context.now() + ns, done)),
  };
}

function deployFakeService(service: FakeService, scenario: Scenario, host: RunResult['host']) {
  const queue = createEventQueue();
  const clock: FakeClock = { now: queue.now, schedule: queue.schedule };
  const machines = createFakeMachines(service, clock);
  const events: TimedEvent[] = [];
  const record = (event: EventLine) => events.push({ time: queue.now(), event }) - 1;
  const system = scenario.definition;
  const header = {
    ...createRunHeader(scenario, system, { run: 'fake', host, identities: 'enforced' }),
    clients: CLIENTS,
  };
  const faults = new Map<number, PlannedFault>();
  const notices: string[] = [];
  const firstAnswer = createFirstAnswerWatch(scenario);

  const ports = {
    run: {
      scenario,
      system,
      header,
      host: { kind: host, ...clock },
      scheduleTimeout: clock.schedule,
      firedFaults: machines.firedFaults,
      record,
      notify: (text: string) => notices.push(text),
      phase: () => 'working',
    },
    context: {
      ...clock,
      nodes: [MEMBER],
      operations: system.operations,
      clients: new Map(
        CLIENTS.map((name) => [name, createClient(name, machines, { ...clock, record, firstAnswer }, scenario)]),
      ),
      results: { given: service.given ?? [], fill: (request: object) => request, save: () => () => {} },
      eventCount: () => events.length,
      addFault: (fault: PlannedFault) => faults.set(fault.number, fault),
      toggleFault(change: 'begin' | 'end', number: number) {
        const fault = faults.get(number);
        if (change === 'end' && fault?.fault === 'crash') firstAnswer.expect();
        if (fault) (change === 'begin' ? machines.beginFault : machines.endFault)(fault);
      },
      awaitFaults: (then: () => void) => then(),
    },
    members: { ...createSupervisor(machines, clock, service, firstAnswer), firstAnswer },
  };

  function runUntil(start: (done: () => void) => void): void {
    let isDone = false;
    start(() => (isDone = true));
    while (!isDone) if (!queue.step()) throw new Error('the trials wait for something that never happens');
  }
  return { ports: ports as unknown as TrialPorts, header, events, notices, runUntil };
}

function checkFakeRun(scenario: Scenario, log: History): RunResult {
  const checks = [runChecker(compare, log)];
  const verdict = concludeRun(checks, [{ name: 'compare', options: {}, named: false }], log);
  const asExpected = verdict.verdict === 'pass';
  const host = log.header.host as RunResult['host'];
  return { scenario, seed: 1, host, history: 'fake', log, stepRows: [], checks, unmet: [], verdict, asExpected };
}

/** Returns the verdict with its reason, the notes and what was not tested, as one line. */
export function describeFakeRun({ verdict, checks }: RunResult): string {
  const { omissions = [] } = checks[0].coverage.comparison ?? {};
  const remarks = [...omissions, ...verdict.obligations.flatMap((one) => (isNote(one) ? one.why! : []))];
  return [verdict.verdict === 'pass' ? 'pass' : `${verdict.verdict}: ${verdict.because}`, ...remarks].join('; ');
}

/** Runs the trials, and returns the facts that tests compare. `rule` and the details of the finding are absent without one. */
export function compareFakeService(service: FakeService, scenario: Scenario) {
  const result = runFakeService(service, scenario);
  const finding = findComparisonFinding(result.checks);
  const { verdict } = result.verdict;
  return {
    verdict,
    rule: finding?.rule,
    text: describeFakeRun(result),
    ...result.checks[0].coverage.comparison!,
    ...finding?.details,
  };
}

interface FakeClientPorts extends FakeClock {
  record(event: EventLine): number;
  firstAnswer: FirstAnswerWatch;
}

function createClient(
  node: string,
  machines: FakeMachines,
  { now, schedule, record, firstAnswer }: FakeClientPorts,
  { limits }: Scenario,
): Pick<ClientSession, 'perform'> {
  let op = 0;
  return {
    perform({ name, arguments: args, tx }, done) {
      const who = { node, life: 1, op: ++op };
      const invoke = record({ v: 'client', k: 'invoke', ...who, body: JSON.stringify({ do: name, ...args }) });
      let hasEnded = false;
      function end(ending: Pick<OperationCompletion, 'kind' | 'result' | 'why' | 'timedOut'>): void {
        if (hasEnded) return;
        hasEnded = true;
        // The checker reads the outcome from the event of the trial.
        const row = record({ v: 'client', k: 'ok', ...who, body: '{}' });
        const completion = { ...ending, invoke, row, tx: undefined };
        firstAnswer.observe(name, completion);
        done(completion);
      }
      schedule(now() + limits.timeout, () => end({ kind: 'info', result: {}, why: 'timeout', timedOut: true }));
      machines.send(name as FakeOperation, name === 'deposit' ? { key: tx, ...args } : args, (reply) =>
        end(
          reply === undefined
            ? { kind: 'info', result: {}, why: 'connection reset' }
            : { kind: 'ok', result: { ...reply } },
        ),
      );
    },
  };
}

function createSupervisor(
  machines: FakeMachines,
  { now, schedule }: FakeClock,
  service: FakeService,
  firstAnswer: FirstAnswerWatch,
) {
  const { restoreError, findUnfinishedWork } = service;
  const { hooks } = machines.store;
  function waitBetweenRequests(then: (pending?: object) => void): void {
    if (machines.isBusy()) schedule(now() + 1e6, () => waitBetweenRequests(then));
    else {
      const what = findUnfinishedWork?.();
      then(what === undefined ? undefined : { what, isPremature: true });
    }
  }
  return {
    wire: machines.wire,
    hasExit: machines.hasExit,
    reviewAdapter() {},
    settling: { waitBetweenRequests, listAbandoned: () => [], setPatience() {} },
    callAdapter: (
      call: StateHookCall & { hook: keyof typeof hooks },
      _timeout: number,
      then: (reply: object) => void,
    ) =>
      then(call.hook === 'restore-state' && restoreError ? { error: restoreError } : { value: hooks[call.hook](call) }),
    restartAll(then: () => void) {
      machines.restartWithEmptyStore();
      firstAnswer.expect();
      then();
    },
  };
}
