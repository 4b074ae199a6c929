import { SYSTEMS } from '../../banks/registry.js';
import type { History } from '../../history/history.js';
import { parseHistory } from '../../history/io/read.js';
import { memorySink } from '../../history/io/recorder/sinks.js';
import type { NodeProgram } from '../../hosts/node-api/program.js';
import { createSimulator } from '../../hosts/sim/simulator.js';
import { parseScenario } from '../../scenario/parse.js';
import type { OperationCompletion } from '../../system/clients/session.js';
import type { ClientDriver, DriverContext } from '../drivers/driver.js';
import { createRunHeader } from '../header.js';
import { SCENARIO_CONTEXT } from '../open-scenario.js';
import { sinkRecorderFactory } from '../recording.js';
import { builtInProgram } from '../user-programs.js';
import { superviseNodes } from './participants.js';
import { formatRunProgress } from './progress.js';
import { createRunner } from './runner.js';

const MS = 1e6;

/** A runner for three simulated nodes. The scenario's workload only declares the clients: the driver replaces it. */
function setup(driver: ClientDriver, extraLines = '', program?: NodeProgram<never>) {
  const text = `scenario: custom driver\nsystem: mutex-ledger\nworkload: {clients: 2}\n${extraLines}`;
  const scenario = parseScenario(text, 'driver.yaml', SCENARIO_CONTEXT);
  const system = SYSTEMS['mutex-ledger']!;
  const header = createRunHeader(scenario, system, { run: 'test', host: 'sim', identities: 'enforced' });
  const sink = memorySink();
  const onFinish = jest.fn();
  const runner = createRunner({
    scenario,
    system,
    header,
    driver,
    recorder: sinkRecorderFactory(sink, header),
    onFinish,
  });
  const programs = Object.fromEntries(
    scenario.nodes.map(({ id, run }) => [id, program ?? builtInProgram(system, id, run)]),
  );
  const simulator = createSimulator({ seed: 1, programs, inbox: scenario.network.inbox }, runner.listener);

  /** Runs to the end. Returns the history and every phase that lasted at least one simulator step. */
  function run() {
    const phases = new Set<string>();
    runner.start(simulator, superviseNodes);
    simulator.run(() => {
      phases.add(runner.phase());
      return runner.finished();
    });
    return { history: parseHistory(sink.bytes(), 'driver'), phases: [...phases] };
  }
  return { runner, simulator, onFinish, run };
}

function readBalance(context: DriverContext, client: string, done: (completion?: OperationCompletion) => void): void {
  const request = { at: 'n1', name: 'balance', operation: context.operations.balance!, arguments: {} };
  context.clients.get(client)!.perform(request, done);
}

/** Returns the indices of the events with this source and kind. */
function findEvents(history: History, v: 'run' | 'client' | 'fault', k: string): number[] {
  const kind = history.kindOf(v, k);
  return Array.from({ length: history.length }, (_, row) => row).filter((row) => history.kind[row] === kind);
}

/** Returns the kinds of the `run` events that concern the whole run rather than one node. */
function milestones(history: History): string[] {
  const rows = Array.from({ length: history.length }, (_, row) => row).filter((row) => history.process[row]! < 0);
  return rows.map((row) => history.kinds[history.kind[row]!]!).flatMap(({ v, k }) => (v === 'run' ? [k] : []));
}

test('takes an open-loop driver through every phase', () => {
  const outcomes: string[] = [];
  const driver: ClientDriver = {
    start(context, done) {
      // Operations start at fixed times, regardless of when earlier ones complete.
      for (const [index, client] of ['c1', 'c2', 'c1'].entries()) {
        context.schedule(context.now() + index * 50 * MS, () =>
          readBalance(context, client, (completion) => {
            if (outcomes.push(`${client} ${completion?.kind}`) === 3) done();
          }),
        );
      }
    },
    cancel: jest.fn(),
  };
  const { runner, onFinish, run } = setup(driver);
  const { history, phases } = run();

  expect(phases).toEqual(['starting', 'working', 'settling', 'final reads', 'stopping', 'finished']);
  expect(outcomes).toEqual(['c1 ok', 'c2 ok', 'c1 ok']);
  const invokes = findEvents(history, 'client', 'invoke');
  expect(invokes.map((row) => history.body(row).do)).toEqual(['balance', 'balance', 'balance', 'dump', 'dump', 'dump']);
  const times = invokes.slice(0, 3).map((row) => history.time[row]! - history.time[invokes[0]!]!);
  expect(times).toEqual([0, 50 * MS, 100 * MS]);
  expect(milestones(history)).toEqual(['healed', 'settled', 'done']);
  expect([history.ending, runner.broken()]).toEqual(['sealed', undefined]);
  expect(driver.cancel).not.toHaveBeenCalled();
  expect(onFinish).toHaveBeenCalledTimes(1);
});

test('queries each node once for an outcome, even if the reply is unusable', () => {
  const echo: NodeProgram<never> = (node) =>
    Object.fromEntries(
      ['transfer', 'dump', 'outcome'].map((type) => [type, (message) => node.reply(message, { type: `${type}_ok` })]),
    );
  const driver: ClientDriver = {
    start({ clients, operations }, done) {
      const request = {
        at: 'n1',
        name: 'transfer',
        operation: operations.transfer!,
        arguments: { to: 'n2', amount: 1 },
      };
      clients.get('c1')!.perform(request, () => done());
    },
    cancel: jest.fn(),
  };
  const { history } = setup(driver, '', echo).run();
  const requests = findEvents(history, 'client', 'invoke').map((row) => history.body(row));
  expect(requests.filter((request) => request.do === 'outcome').map(({ at }) => at)).toEqual(['n1', 'n2', 'n3']);
});

test('starts the driver only once, even if a node restarts', () => {
  const start = jest.fn(
    (context: DriverContext, done: () => void) => void context.schedule(context.now() + 100 * MS, done),
  );
  const { history } = setup({ start }, 'faults: [{at: 10ms, for: 10ms, crash: n2}]').run();
  expect(findEvents(history, 'run', 'ready')).toHaveLength(4);
  expect(start).toHaveBeenCalledTimes(1);
});

test('lets a driver wait for the system to settle, and reports progress without a planned total', () => {
  const observed: unknown[] = [];
  const { runner, run } = setup({
    start(context, done) {
      readBalance(context, 'c1', () =>
        context.awaitSettled((settled) => {
          observed.push(settled, runner.phase(), formatRunProgress(runner.progress()));
          readBalance(context, 'c1', () => {
            observed.push(formatRunProgress(runner.progress()));
            done();
          });
        }),
      );
    },
  });
  run();
  expect(observed).toEqual([true, 'working', '1 operation', '2 operations']);
});

test('ignores operations and further done calls after the driver is done', () => {
  const late = jest.fn();
  const { history } = setup({
    start(context, done) {
      done();
      readBalance(context, 'c1', late);
      done();
    },
  }).run();
  expect(late).not.toHaveBeenCalled();
  expect(findEvents(history, 'client', 'invoke').map((row) => history.body(row).do)).toEqual(['dump', 'dump', 'dump']);
  expect(milestones(history)).toEqual(['healed', 'settled', 'done']);
});

test('cancels the driver and skips the final reads when the run is aborted', () => {
  const driver = { start() {}, cancel: jest.fn() };
  const { runner, simulator, run } = setup(driver);
  for (const reason of ['interrupted', 'ignored']) simulator.schedule(100 * MS, () => runner.abort(reason));
  const { history, phases } = run();
  expect(phases).toEqual(['starting', 'working', 'stopping', 'finished']);
  expect(driver.cancel).toHaveBeenCalledTimes(1);
  expect(milestones(history)).toEqual(['unsettled', 'done']);
  expect([history.ending, runner.broken()]).toEqual(['sealed', 'interrupted']);
});

test('reads the final balances even if the system does not settle in time', () => {
  const { history, phases } = setup(
    {
      start(context, done) {
        readBalance(context, 'c1', () => {});
        done();
      },
    },
    'faults: [{when: {message: balance}, delay: 10s}]\nlimits: {quiet: 100ms, settle: 1s}',
  ).run();
  expect(phases).toEqual(['starting', 'settling', 'final reads', 'stopping', 'finished']);
  expect(milestones(history)).toEqual(['healed', 'unsettled', 'done']);
});

test('seals the history without starting any node if the host fails before the run starts', () => {
  const driver = { start: jest.fn(), cancel: jest.fn() };
  const { runner, run } = setup(driver);
  runner.listener.broken('the broker is gone');
  const { history } = run();
  expect(findEvents(history, 'run', 'start')).toEqual([]);
  expect([history.ending, runner.broken()]).toEqual(['sealed', 'the broker is gone']);
  expect([driver.start.mock.calls, driver.cancel.mock.calls]).toEqual([[], []]);
});
