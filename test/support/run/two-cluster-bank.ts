import type { Group, SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';
import { errorBody } from '../../../src/hosts/node-api/errors.js';
import type { Body, EventFields, Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { integerIn } from '../../../src/hosts/node-api/random.js';
import { createSimulator } from '../../../src/hosts/sim/simulator.js';
import { createScenarioDriver } from '../../../src/run/drivers/scenario-driver.js';
import { createRunHeader } from '../../../src/run/header.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { sinkRecorderFactory } from '../../../src/run/recording.js';
import { superviseNodes } from '../../../src/run/runner/participants.js';
import { createRunner } from '../../../src/run/runner/runner.js';
import { builtInProgram } from '../../../src/run/user-programs.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { ClientContext, ClientProgram, OperationCoroutine } from '../../../src/system/clients/operation.js';
import type { System } from '../../../src/system/system.js';

/**
 * A test bank with two clusters of ten accounts each. The client performs a transfer itself: it debits one account with
 * `take` and credits the other with `bring`. There is no two-phase commit, so the money is lost if it crashes in between.
 */

/** A planted bug: a credit is lost, applied twice, or applied to the wrong account. */
export type TwoClusterBug = 'lost' | 'twice' | 'elsewhere';

/** Scenario keys to add or replace. */
type ScenarioKeys = Readonly<Record<string, unknown>>;

/**
 * Simulates a run and returns its history. With a planted bug, n4 (the second cluster's leader) mishandles its third credit
 * but replies as usual. If `events` is false, the nodes report no local events.
 */
export function twoClusterHistory(
  plantedBug: TwoClusterBug | undefined,
  events: boolean,
  seed: number,
  overrides: ScenarioKeys = {},
): History {
  const context = events ? WITH_EVENTS : WITHOUT_EVENTS;
  const bank = context.systems['two-groups'];
  const scenario = parseScenario(
    JSON.stringify({
      scenario: 'two clusters hold the accounts',
      system: 'two-groups',
      seed,
      nodes: { count: 6, ...(plantedBug && { n4: { run: { mutant: plantedBug } } }) },
      ...(!('steps' in overrides) && {
        workload: { clients: 3, operations: 60, mix: { pay: 3, balance: 1 }, route: 'any' },
      }),
      ...overrides,
    }),
    'two-groups.yaml',
    context,
  );
  const sink = memorySink();
  const header = createRunHeader(scenario, bank, { run: `sim-${seed}`, host: 'sim', identities: 'enforced' });
  const runner = createRunner({
    scenario,
    system: bank,
    header,
    driver: createScenarioDriver(scenario),
    recorder: sinkRecorderFactory(sink, header),
  });
  const programs = Object.fromEntries(scenario.nodes.map(({ id, run }) => [id, builtInProgram(bank, id, run)]));
  const simulator = createSimulator({ seed, programs, inbox: scenario.network.inbox }, runner.listener);
  runner.start(simulator, superviseNodes);
  simulator.run(runner.finished);
  return parseHistory(sink.bytes(), 'two-groups');
}

interface Config {
  balance: number;
  groups: Record<string, Group>;
}

function twoClusterSystem(events: boolean): System {
  const mutant = (plantedBug: TwoClusterBug, bug: string) => ({
    program: bankNode(events, plantedBug),
    bug,
    kills: [],
  });
  return {
    name: 'two-groups',
    says: 'a client debits an account in one cluster and credits an account in another',
    spec: SPEC,
    configSchema: {
      type: 'object',
      additionalProperties: false,
      properties: { balance: { type: 'integer', minimum: 0 } },
    },
    configure({ balance = 100 }, nodes) {
      const half = Math.ceil(nodes.length / 2);
      const groups = {
        g1: { nodes: nodes.slice(0, half), accounts: ['1..10'] },
        g2: { nodes: nodes.slice(half), accounts: ['11..20'] },
      };
      return { balance: balance as number, groups };
    },
    accounts: ({ balance }) =>
      Object.fromEntries(Array.from({ length: 20 }, (_, i) => [String(i + 1), Number(balance)])),
    groups: (config) => (config as unknown as Config).groups,
    program: bankNode(events),
    mutants: {
      lost: mutant('lost', 'acknowledges a credit without applying it'),
      twice: mutant('twice', 'applies a credit twice'),
      elsewhere: mutant('elsewhere', 'applies a credit to the next account instead of the named one'),
    },
    operations: { pay, balance },
  };
}

const integer = { type: 'integer' };
const string = { type: 'string' };
/** A scenario may write an account as a number. */
const account = { type: ['string', 'integer'], format: 'account' };
const record = (properties: Record<string, object>, required = Object.keys(properties)) => ({
  type: 'object',
  required,
  properties,
});

const pay: ClientProgram = {
  says: 'transfer an amount between any two accounts',
  arguments: { ...record({ from: account, to: account, amount: integer }), additionalProperties: false },
  draw({ accounts, amount: [low, high], draw }) {
    const from = accounts[integerIn(draw('from'), 0, accounts.length - 1)]!;
    const others = accounts.filter((name) => name !== from);
    const to = others[integerIn(draw('to'), 0, others.length - 1)];
    return { from, to, amount: integerIn(draw('amount'), low, high) };
  },
  *program({ from, to, amount }, client) {
    const { tx } = client;
    const debit = yield* callCluster(client, { type: 'take', tx, account: from, amount });
    if (debit?.result !== 'applied') return debit && { result: debit };
    const credit = yield* callCluster(client, { type: 'bring', tx, account: to, amount });
    return credit && { result: { result: 'applied', tx, legs: [legOf(debit), legOf(credit)] } };
  },
};

const balance: ClientProgram = {
  says: 'read the balance of an account',
  arguments: { ...record({ account }), additionalProperties: false },
  draw: ({ accounts, draw }) => ({ account: accounts[integerIn(draw('account'), 0, accounts.length - 1)] }),
  *program({ account }, client) {
    const read = yield* callCluster(client, { type: 'balance', account });
    return read && { result: read };
  },
};

/** How long a client waits for a reply before it retries, in ns. */
const RETRY_INTERVAL = 50e6;
const ATTEMPTS = 20;

/**
 * Sends a request to the account's cluster. Retries on a timeout and tries the next node on an error. Undefined on
 * failure.
 */
function* callCluster({ at, placement }: ClientContext, body: Body): OperationCoroutine<EventFields | undefined> {
  const nodes = placement.holders(String(body.account));
  let index = Math.max(0, nodes.indexOf(at));
  let refusals = 0;
  for (let attempt = 0; attempt < ATTEMPTS && refusals < nodes.length; attempt++) {
    let reply = yield { ask: [{ to: nodes[index]!, body }], wait: RETRY_INTERVAL };
    // Skip late replies to the operation's previous request.
    while (reply !== undefined && reply.request.body !== body) reply = yield { wait: RETRY_INTERVAL };
    if (reply === undefined) continue;
    const { type, msg_id: _msgId, in_reply_to: _inReplyTo, ...fields } = reply.body;
    if (type === `${body.type}_ok`) return fields;
    refusals++;
    index = (index + 1) % nodes.length;
  }
  return undefined;
}

const legOf = ({ account, previous, version, balance }: EventFields) => ({ account, previous, version, balance });

/** Accounts per `dump_ok` reply. */
const PAGE_SIZE = 4;

/**
 * The first node of each cluster is the leader. Only it serves clients, and it replicates each posting to the others.
 */
function bankNode(events: boolean, plantedBug?: TwoClusterBug): NodeProgram<Record<string, unknown>> {
  return (node, config) => {
    const { balance, groups } = config as unknown as Config;
    const { nodes, accounts } = Object.values(groups).find((group) => group.nodes.includes(node.id))!;
    const [first, last] = accounts[0]!.split('..').map(Number) as [number, number];
    const names = Array.from({ length: last - first + 1 }, (_, i) => String(first + i));
    const ledger = new Map(names.map((name) => [name, { version: 0, balance }]));
    const applied = new Set<string>();
    /** Replies by message type and transaction, so that a retry gets the same reply. */
    const replies = new Map<string, Body>();
    let credits = 0;
    if (events && nodes[0] === node.id) node.record('leads');

    function apply(posting: Posting): void {
      ledger.set(posting.account, { version: posting.version, balance: posting.balance });
      applied.add(posting.tx);
      if (events) node.record('post', { ...posting });
    }

    function post(posting: Posting): void {
      apply(posting);
      for (const other of nodes) if (other !== node.id) node.send(other, { type: 'BOOKED', ...posting });
    }

    function next(tx: string, account: string, change: number): Posting {
      const { version, balance } = ledger.get(account)!;
      return { tx, account, change, version: version + 1, balance: balance + change };
    }

    function take({ tx, account, amount }: LegRequest): Body {
      const posting = next(tx, account, -amount);
      if (posting.balance < 0) return { type: 'take_ok', result: 'refused', tx, account, ...ledger.get(account)! };
      post(posting);
      return replyOf('take_ok', posting);
    }

    function bring({ tx, account, amount }: LegRequest): Body {
      const posting = next(tx, account, amount);
      const isWrong = plantedBug !== undefined && ++credits === 3;
      if (!isWrong) post(posting);
      else if (plantedBug === 'elsewhere') post(next(tx, names[(names.indexOf(account) + 1) % names.length]!, amount));
      else if (plantedBug === 'twice') for (let n = 0; n < 2; n++) post(next(tx, account, amount));
      return replyOf('bring_ok', posting);
    }

    /** Replies to a client's request, with an error unless this node is the leader. */
    function serve(message: Message, work: (request: LegRequest) => Body): void {
      const request = message.body as unknown as LegRequest;
      const key = `${message.body.type} ${request.tx}`;
      if (nodes[0] !== node.id)
        return node.reply(message, errorBody('temporarilyUnavailable', `${nodes[0]} is the leader`));
      const known = request.tx === undefined ? undefined : replies.get(key);
      const reply = known ?? work(request);
      replies.set(key, reply);
      node.reply(message, reply);
    }

    return {
      take: (message) => serve(message, take),
      bring: (message) => serve(message, bring),
      balance: (message) =>
        serve(message, ({ account }) => ({ type: 'balance_ok', result: 'read', account, ...ledger.get(account)! })),
      BOOKED({ body }) {
        const { type: _type, msg_id: _msgId, ...posting } = body;
        const { account, version } = posting as unknown as Posting;
        // The message may be a duplicate.
        if (version > ledger.get(account)!.version) apply(posting as unknown as Posting);
      },
      dump(message) {
        const from = names.indexOf(String(message.body.after)) + 1;
        const page = names.slice(from, from + PAGE_SIZE).map((account) => ({ account, ...ledger.get(account)! }));
        node.reply(message, { type: 'dump_ok', accounts: page, more: from + PAGE_SIZE < names.length });
      },
      outcome(message) {
        const tx = String(message.body.tx);
        node.reply(message, { type: 'outcome_ok', tx, outcome: applied.has(tx) ? 'applied' : 'unknown' });
      },
    };
  };
}

interface Posting {
  tx: string;
  account: string;
  change: number;
  version: number;
  balance: number;
}

interface LegRequest {
  tx: string;
  account: string;
  amount: number;
}

function replyOf(type: string, { tx, account, version, balance }: Posting): Body {
  return { type, result: 'applied', tx, account, previous: version - 1, version, balance };
}

const posting = record({ tx: string, account: string, change: integer, version: integer, balance: integer });
const legReply = record({ result: string, tx: string, account: string, version: integer, balance: integer });
const legRequest = record({ tx: string, account: string, amount: integer });
const entry = record({ account: string, version: integer, balance: integer });

const SPEC: SystemSpec = {
  name: 'two-groups',
  observation: 'chain',
  messages: {
    take: { says: 'debits an account', from: 'client', to: 'node', body: legRequest },
    take_ok: { says: 'the debit was applied or refused', from: 'node', to: 'client', answers: 'take', body: legReply },
    bring: { says: 'credits an account', from: 'client', to: 'node', body: legRequest },
    bring_ok: { says: 'the credit was applied', from: 'node', to: 'client', answers: 'bring', body: legReply },
    balance: { says: 'reads a balance', from: 'client', to: 'node', body: record({ account: string }) },
    balance_ok: { says: 'the balance', from: 'node', to: 'client', answers: 'balance', body: entry },
    BOOKED: { says: 'replicates a posting from the leader', from: 'node', to: 'node', body: posting },
    dump: { says: 'reads all accounts', from: 'any', to: 'node', body: record({ after: string }, []) },
    dump_ok: {
      says: 'a page of accounts in numeric order',
      from: 'node',
      to: 'any',
      answers: 'dump',
      body: record({ accounts: { type: 'array', items: entry }, more: { type: 'boolean' } }),
    },
    outcome: { says: 'queries the outcome of a transaction', from: 'any', to: 'node', body: record({ tx: string }) },
    outcome_ok: {
      says: 'the outcome as far as the node knows it',
      from: 'node',
      to: 'any',
      answers: 'outcome',
      body: record({ tx: string, outcome: { enum: ['applied', 'never', 'unknown'] } }),
    },
  },
  events: {
    post: { says: 'an account has changed', fields: posting },
    leads: { says: 'the node became the leader', fields: { type: 'object' } },
    resigns: { says: 'the node stepped down', fields: { type: 'object' } },
  },
  background: [],
  tolerates: { loss: false, duplication: true, reordering: false, crashes: false },
  checks: ['money-conservation', 'exactly-once', 'replica-agreement', 'progress', 'protocol'],
  postings: { post: 'post' },
  roles: { leader: { gained: 'leads', lost: 'resigns' } },
};

/** The two contexts are created once, because parsing the first scenario with a new context is slow. */
const contextOf = (events: boolean) => ({ ...SCENARIO_CONTEXT, systems: { 'two-groups': twoClusterSystem(events) } });
const WITH_EVENTS = contextOf(true);
const WITHOUT_EVENTS = contextOf(false);
