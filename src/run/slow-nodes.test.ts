import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import { SYSTEMS } from '../banks/registry.js';
import { parseHistory } from '../history/io/read.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { Host } from '../hosts/host.js';
import { createSimulator } from '../hosts/sim/simulator.js';
import { parseScenario } from '../scenario/parse.js';
import { checkRun } from './check-run.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader } from './header.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { sinkRecorderFactory } from './recording.js';
import { superviseNodes } from './runner/participants.js';
import { createRunner } from './runner/runner.js';
import { builtInProgram } from './user-programs.js';

interface Conditions {
  /** What the host claims to be. The runner treats real nodes differently, but virtual time keeps the test exact. */
  kind?: Host['kind'];
  /** All nodes are suspended during this interval, in ns. The host may report that as a stall of the machine. */
  freeze?: { from: number; to: number; isReported: boolean };
}

function run(text: string, { kind = 'nats', freeze }: Conditions = {}) {
  const scenario = parseScenario(`scenario: slow nodes\n${text}`, 'slow.yaml', SCENARIO_CONTEXT);
  const system = SYSTEMS[scenario.system]!;
  const header = createRunHeader(scenario, system, { run: 'test', host: 'sim', identities: 'enforced' });
  const sink = memorySink();
  const driver = createScenarioDriver(scenario);
  const runner = createRunner({ scenario, system, header, driver, recorder: sinkRecorderFactory(sink, header) });
  const programs = Object.fromEntries(scenario.nodes.map(({ id, run }) => [id, builtInProgram(system, id, run)]));
  const simulator = createSimulator({ seed: 1, programs, inbox: scenario.network.inbox }, runner.listener);
  const host: Host = { ...simulator, kind };
  if (freeze !== undefined) {
    const { from, to, isReported } = freeze;
    for (const time of [from, to])
      for (const node of header.nodes) simulator.schedule(time, () => simulator.pause(node, 1, time === from));
    if (isReported) host.lagTime = () => Math.min(Math.max(simulator.now(), from), to) - from;
  }
  runner.start(host, superviseNodes);
  simulator.run(runner.finished);
  const history = parseHistory(sink.bytes(), 'slow');
  const { verdict, checks } = checkRun(scenario, history, runner.broken() ?? runner.silent());
  const rowsOf = (k: string) =>
    [...history.kind.keys()].filter((row) => history.kind[row] === history.kindOf('run', k));
  const note = history.why(rowsOf('done')[0]!);
  return { verdict: verdict.verdict, rules: violatedRules(checks), reads: rowsOf('settled').length, note };
}

const transfer = '{client: c1, at: n1, do: {transfer: {to: n2, amount: 3}}}';

describe('a system that is silent for longer than limits.quiet', () => {
  // The leader crashes before the others learn that the transfer was chosen, so only the next election applies it.
  const election = (checks = 'default') => `system: paxos-bank
nodes: {count: 3}
config: {items: 2, heartbeatMs: 100, patienceMs: 250}
steps:
  - {until: leader of g1}
  - {fault: {loss: 1, only: {message: COMMIT}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 3}}}
  - {fault: {crash: n1}}
checks: [${checks}]
limits: {quiet: 150ms}`;

  test('would be accused if it were read only once', () => {
    expect(run(election(), { kind: 'sim' })).toMatchObject({ verdict: 'fail', reads: 1 });
  });

  test.each(['default', 'default, {serializability: {level: strict-serializable, optional: true}}'])(
    'is read again, and only the last read counts (checks: %s)',
    (checks) => expect(run(election(checks))).toMatchObject({ verdict: 'pass', reads: 2 }),
  );
});

test('a system that has finished is read once', () => {
  expect(run(`system: mutex-ledger\nsteps: [${transfer}]`)).toEqual({ verdict: 'pass', rules: [], reads: 1, note: '' });
});

describe.each([
  // In real time, a late start aborts the run and accuses nobody.
  ['start', 1e3, 'unknown'],
  ['work on a request', 1050e6, 'fail'],
  ['finish after the reply', 1290e6, 'fail'],
])('nodes that freeze for a minute while they %s', (_when, from, verdict) => {
  const text = `system: mutex-ledger\nnetwork: {delay: 50ms}\nsteps: [{wait: 900ms}, ${transfer}]`;
  const freeze = { from, to: from + 60e9 };

  test('pass if the machine stalled', () => {
    const note = 'timeouts were extended because the machine stalled for 60.0 s in total';
    expect(run(text, { freeze: { ...freeze, isReported: true } })).toEqual({
      verdict: 'pass',
      rules: [],
      reads: 1,
      note,
    });
  });

  test('do not pass if it did not', () => {
    expect(run(text, { freeze: { ...freeze, isReported: false } }).verdict).toBe(verdict);
  });
});
