import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import { SYSTEMS } from '../banks/registry.js';
import { parseHistory } from '../history/io/read.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { Body } from '../hosts/node-api/message.js';
import type { NodeProgram } from '../hosts/node-api/program.js';
import { createSimulator } from '../hosts/sim/simulator.js';
import { parseScenario } from '../scenario/parse.js';
import { checkRun } from './check-run.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader } from './header.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { sinkRecorderFactory } from './recording.js';
import { superviseNodes } from './runner/participants.js';
import { createRunner } from './runner/runner.js';
import { runInSimulation } from './simulate-in-memory.js';

type Account = { account: string; version?: number; balance: number };

/** How a test bank differs from a correct, quiet one. */
interface Behavior {
  /** Nodes keep sending messages, so the run never settles. */
  isChatty?: boolean;
  /** The type of those messages, if it is not NACK. */
  chatter?: string;
  /** The transfer is acknowledged but not stored. */
  losesTransfer?: boolean;
  losesCredit?: boolean;
  omitsVersions?: boolean;
  /** Requests of these types get error 11. */
  unavailable?: string[];
  /** n2 exits when it restarts. */
  failsRestart?: boolean;
  /** Replaces a node's reply to `dump`. */
  dump?(accounts: Account[], node: string, after: unknown): Record<string, unknown> | undefined;
}

const INITIAL: Account[] = ['1', '2'].map((account) => ({ account, version: 0, balance: 10 }));

/** Nodes without local events, which share their accounts as if they used one database. */
function createBank(behavior: Behavior): NodeProgram<unknown> {
  let stored = INITIAL;
  let starts = 0;
  const shown = (accounts: Account[]) =>
    behavior.omitsVersions ? accounts.map(({ account, balance }) => ({ account, balance })) : accounts;
  const replies: Record<string, (request: Body, node: string) => Record<string, unknown>> = {
    transfer({ tx, amount }) {
      const changes = [-Number(amount), behavior.losesCredit ? 0 : Number(amount)];
      const after = stored.map((one, i) => ({ ...one, version: 1, balance: one.balance + changes[i]! }));
      if (!behavior.losesTransfer) stored = after;
      return { result: 'applied', tx, legs: shown(after.map((one) => ({ ...one, previous: 0 }))) };
    },
    balance: ({ account }) => ({ result: 'read', ...shown(stored).find((one) => one.account === account) }),
    dump: ({ after }, node) => behavior.dump?.(stored, node, after) ?? { accounts: shown(stored), more: false },
  };
  return (node) => {
    if (node.id === 'n2' && ++starts > 1 && behavior.failsRestart) throw new Error('cannot recover');
    const tick = () => {
      node.send(node.peers[0]!, { type: behavior.chatter ?? 'NACK', ballot: [1, node.id] });
      node.after(100, tick);
    };
    if (behavior.isChatty) node.after(100, tick);
    return {
      [behavior.chatter ?? 'NACK']() {},
      ...Object.fromEntries(
        Object.entries(replies).map(([type, reply]) => [
          type,
          (request) =>
            node.reply(
              request,
              behavior.unavailable?.includes(type)
                ? { type: 'error', code: 11, text: 'no leader' }
                : { type: `${type}_ok`, ...reply(request.body, node.id) },
            ),
        ]),
      ),
    };
  };
}

/** Runs one transfer of 4 from account 1 to account 2. `steps` follow it. */
function run(behavior: Behavior, { checks = 'money-conservation', steps = '', step = '', settle = '3s' } = {}) {
  const text = `scenario: final state
system: paxos-bank
nodes: {count: 3}
config: {items: 2}
steps: [{client: c1, at: n1, do: {transfer: {from: "1", to: "2", amount: 4}}${step}}${steps}]
checks: [${checks}]
limits: {settle: ${settle}}`;
  const parsed = parseScenario(text, 'final-state.yaml', SCENARIO_CONTEXT);
  // These banks also violate `protocol` and `progress`, which would hide what the listed checks decide.
  const scenario = { ...parsed, checks: parsed.checks.filter(({ named }) => named || checks === 'default') };
  const system = SYSTEMS[scenario.system]!;
  const header = createRunHeader(scenario, system, { run: 'test', host: 'sim', identities: 'enforced' });
  const sink = memorySink();
  const driver = createScenarioDriver(scenario);
  const runner = createRunner({ scenario, system, header, driver, recorder: sinkRecorderFactory(sink, header) });
  const program = createBank(behavior);
  const programs = Object.fromEntries(header.nodes.map((id) => [id, program]));
  const simulator = createSimulator({ seed: 1, programs, inbox: scenario.network.inbox }, runner.listener);
  runner.start(simulator, superviseNodes);
  simulator.run(runner.finished);
  const result = checkRun(scenario, parseHistory(sink.bytes(), 'test'), runner.broken() ?? runner.silent());
  return { ...result, seconds: simulator.now() / 1e9, summary: `${result.verdict.verdict}: ${result.verdict.because}` };
}

const lagging = () => ({ accounts: INITIAL, more: false });
const MALFORMED = /^unknown: .*n2 published a malformed "dump_ok"/;
const LOST = /^fail: money-conservation\/balance: the final linearizable read returned balance 10 for account/;

describe('a run that does not settle', () => {
  test.each<[string, Behavior, RegExp]>([
    ['passes if every replica has every transfer', {}, /^pass/],
    ['fails if an acknowledged transfer is gone', { losesTransfer: true }, LOST],
    ['fails if it is gone and there are no versions', { losesTransfer: true, omitsVersions: true }, LOST],
    [
      'fails if only a deposed replica still has it',
      {
        losesTransfer: true,
        dump: (all, node) => ({
          accounts: node === 'n1' ? all.map((one, i) => ({ ...one, version: 1, balance: [6, 14][i] })) : all,
          more: false,
        }),
      },
      LOST,
    ],
    ['is unknown if the replicas lag', { dump: lagging }, /^unknown: .*catching up/],
    [
      'is unknown if they lag and have no leader',
      { dump: lagging, unavailable: ['balance'] },
      /^unknown: .*catching up/,
    ],
    ['is unknown without final balances', { unavailable: ['dump'] }, /^unknown/],
    [
      'is unknown if a transfer is applied between two pages',
      { dump: (all, _, after) => ({ accounts: [after ? all[1] : INITIAL[0]], more: !after }) },
      /^unknown/,
    ],
  ])('%s', (_what, behavior, expected) => {
    expect(run({ isChatty: true, ...behavior }).summary).toMatch(expected);
  });

  test('does not pass without final balances, whichever checks run', () => {
    expect(
      run({ isChatty: true, unavailable: ['dump'] }, { checks: '{serializability: {optional: true}}' }).summary,
    ).toMatch(/^unknown: .* no node returned the final balance of account 1/);
  });

  test.each([
    ['at the end', ''],
    ['in a step', ', {until: settled}'],
  ])('ends early if heartbeats of an unknown type continue %s, and violates only protocol/unknown-type', (_, steps) => {
    const behavior = { isChatty: true, chatter: 'AppendEntries' };
    const { checks, seconds } = run(behavior, { checks: 'default', steps, settle: '600s' });
    expect(violatedRules(checks)).toEqual(['protocol/unknown-type']);
    expect(seconds).toBeLessThan(60);
  });

  test('does not take error, or the init of a restart, for an unknown type', () => {
    const options = { checks: 'default', steps: ', {fault: {crash: n3}, as: down}, {wait: 1s}', settle: '60s' };
    const { checks, seconds } = run({ isChatty: true, chatter: 'error' }, options);
    expect(violatedRules(checks)).toContain('progress/unsettled');
    expect(seconds).toBeGreaterThan(60);
  });

  test('does not take a lagging dump for a stale read', () => {
    // The check holds, but one transfer cannot exercise it.
    const checks = '{serializability: {level: strict-serializable}}';
    expect(run({ isChatty: true, dump: lagging }, { checks }).summary).toMatch(
      /^unknown: serializability was not exercised/,
    );
  });

  test.each(['paxos-bank', 'shard-bank'])('accuses a slow %s only of not settling', (system) => {
    const text = `scenario: slow
system: ${system}
nodes: {count: 6}
config: {items: 20}
network: {delay: 20ms}
steps: [{client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 3}}, expect: {result: applied}}]
limits: {quiet: 1ms, settle: 2ms}`;
    const { checks, unmet } = runInSimulation(parseScenario(text, 'slow.yaml', SCENARIO_CONTEXT));
    const rules = checks.flatMap(({ checker, violations }) => violations.map(({ rule }) => `${checker}/${rule}`));
    expect([rules, unmet]).toEqual([['progress/unsettled'], []]);
  });
});

describe('a run whose node fails to restart', () => {
  const steps = ', {fault: {crash: n2}, as: down}, {wait: 10ms}, {heal: down}, {wait: 1s}';
  test('still checks the final balances of the other nodes', () => {
    expect(run({ failsRestart: true, losesTransfer: true }, { steps }).summary).toMatch(/^fail: money-conservation/);
  });
  test('does not pass', () => {
    expect(run({ failsRestart: true }, { steps }).summary).toMatch(/^unknown: n2 exited before replying to init/);
  });
});

describe('the final balances of a settled run', () => {
  const atN2 = (page: NonNullable<Behavior['dump']>): Behavior => ({
    dump: (all, node, after) => (node === 'n2' ? page(all, node, after) : undefined),
  });
  const checks = 'money-conservation, replica-agreement, progress';

  test.each<[string, Behavior, RegExp]>([
    ['lack a credit, without versions', { omitsVersions: true, losesCredit: true }, /^fail: .*never credited/],
    ['lack a transfer, without versions', { omitsVersions: true, losesTransfer: true }, /^fail: .*never debited/],
    ['are right, without versions', { omitsVersions: true }, /^unknown: .*published a malformed/],
    [
      'have a malformed entry on an early page',
      atN2((all, _, after) => ({ accounts: after ? [all[1]] : [{ account: '1' }], more: !after })),
      MALFORMED,
    ],
    ['are not a list', atN2(() => ({ accounts: {}, more: false })), MALFORMED],
    ['have a malformed "held"', atN2((accounts) => ({ accounts, more: false, held: {} })), MALFORMED],
    ['have a malformed "more"', atN2((all) => ({ accounts: [all[0]], more: 1 })), MALFORMED],
    ['are rejected by one node', atN2(() => ({ type: 'error', code: 10 })), /^unknown: .*n2 did not return/],
    ['get an indefinite error', atN2(() => ({ type: 'error', code: 13 })), /^unknown: .*n2 did not return/],
  ])('%s', (_what, behavior, expected) => {
    expect(run(behavior, { checks }).summary).toMatch(expected);
  });

  test('count a held change once, even if every page repeats it', () => {
    const held = [{ tx: 'c1-1', account: '2', change: 4 }];
    const { checks } = run({
      dump: (all, _, after) => ({ accounts: [after ? INITIAL[1] : all[0]], more: !after, held }),
    });
    expect(checks[0]!.violations.filter(({ rule }) => rule === 'balance')).toEqual([]);
  });
});

test('says that the client gave up, and after how long', () => {
  const { summary, unmet } = run({ unavailable: ['transfer'] }, { step: ', expect: ok' });
  expect(summary).toMatch(
    /no operation succeeded: c1 gave up after [\d.]+ m?s and \d+ requests\. Last error: no leader/,
  );
  expect(unmet[0]!.summary).toMatch(
    /returned fail \(no leader\) with code 11; expected ok\. c1 gave up after [\d.]+ m?s/,
  );
});

test('says that the client gave up on a read, even if other operations succeeded', () => {
  const steps = ', {client: c2, at: n2, do: {balance: {account: "1"}}, expect: ok}';
  expect(run({ unavailable: ['balance'] }, { steps }).unmet[0]!.summary).toMatch(/c2 gave up after [\d.]+ m?s/);
});
