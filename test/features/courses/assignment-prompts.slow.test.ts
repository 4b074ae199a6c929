import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';
import { formatPromptError } from '../../../src/features/courses/command/prompt-error.js';
import { AssignmentInputError, type DeploymentSetup } from '../../../src/features/courses/course/assignment.js';
import type { PromptAction } from '../../../src/features/courses/course/prompt.js';
import { createCommandOutput } from '../../../src/features/courses/inputs/command-output.js';
import { assignmentStep } from '../../../src/features/courses/inputs/input-scenario.js';
import { openLiveRun } from '../../../src/features/courses/live/live-run.js';
import { parseLiveScenario } from '../../../src/features/courses/live/live-scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const out = mkdtempSync(join(tmpdir(), 'assignment-prompts-'));
afterAll(() => rmSync(out, { recursive: true }));

const goldenFolder = (name: string) => join(PACKAGE_ROOT, 'specs', name, 'golden');
const readGolden = (name: string, file: string) => readFileSync(join(goldenFolder(name), file), 'utf8');
const readGoldenOutput = (name: string, file: string) => readGolden(name, file.replace(/\.\w+$/, '.out'));

/** Carries out actions on simulated clusters, which must pass their checks, and returns the printed lines. */
async function perform(name: string, actions: readonly PromptAction[]): Promise<string[]> {
  const system = SYSTEMS[name]!;
  const lines: string[] = [];
  async function start({ nodes, config }: DeploymentSetup) {
    const scenario = parseLiveScenario({ scenario: name, system: name, nodes: { count: nodes.length }, config }, name);
    const output = createCommandOutput(nodes, courseOf(system)!.createPrinter(scenario.config, nodes, 'sim'));
    return {
      nodes,
      output,
      run: await openLiveRun(scenario, { host: { kind: 'sim' }, out, onEvent: output.onEvent }),
    };
  }
  let live: Awaited<ReturnType<typeof start>> | undefined;
  const close = async () => live && expect((await live.run.close()).verdict.verdict).toBe('pass');
  for (const action of actions) {
    if (action.restart !== undefined) {
      await close();
      live = await start(action.restart);
    }
    for (const command of action.commands) {
      live ??= await start(firstDeploymentOf(name));
      const step = assignmentStep(live.nodes, command);
      if (step !== undefined) await live.run.execute(step);
      const history = 'needsHistory' in command ? await live.run.history() : undefined;
      lines.push(...live.output.linesAfter(command, history && { history, length: history.length }));
    }
  }
  await close();
  return lines;
}

/** Returns the examples that work on the default cluster. */
function examplesOf(name: string): string[] {
  const examples = courseOf(SYSTEMS[name]!)!.prompt.commands.map(({ example }) => example);
  return examples.filter((example) => !/^(StartMaster|CreateNode)/.test(example));
}

/** The final reads of paxos-bank's 9,000 accounts would take most of the time. */
function firstDeploymentOf(name: string): DeploymentSetup {
  const { defaultDeployment } = courseOf(SYSTEMS[name]!)!.prompt;
  return name === 'paxos-bank' ? { ...defaultDeployment, config: { items: 600 } } : defaultDeployment;
}

function openReader(name: string) {
  return courseOf(SYSTEMS[name]!)!.prompt.open(firstDeploymentOf(name));
}

function type(name: string, lines: readonly string[]): Promise<string[]> {
  const reader = openReader(name);
  return perform(
    name,
    lines.map((line) => (line === 'flush' ? reader.flush() : reader.parse(line))),
  );
}

describe.each(Object.keys(SYSTEMS).filter((name) => courseOf(SYSTEMS[name]!)?.prompt !== undefined))('%s', (name) => {
  test("the commands' examples parse in order, in any case", () => {
    const upper = openReader(name);
    const lower = openReader(name);
    for (const example of examplesOf(name))
      expect(upper.parse(example.toUpperCase())).toEqual(lower.parse(example.toLowerCase()));
  });

  const inputs = readdirSync(goldenFolder(name)).filter((file) => !file.endsWith('.out'));
  const [file] = inputs.sort();
  test(`loading ${file} prints the same as running the file`, async () => {
    const prompt = courseOf(SYSTEMS[name]!)!.prompt;
    const actions = prompt
      .open(prompt.defaultDeployment)
      .load(readGolden(name, file), file)
      .map((set) => set.start());
    // The counters per node, which are indented, depend on the timing of heartbeats.
    const comparable = (lines: string[]) => lines.filter((line) => !/^ {2}(?!Node|ballot)|^$/.test(line));
    const { nodes, config } = actions[0]!.restart!;
    const start = courseOf(SYSTEMS[name]!)!.createPrinter(SYSTEMS[name]!.configure(config, nodes), nodes).onStart();
    expect(comparable([...start, ...(await perform(name, actions))])).toEqual(
      comparable(readGoldenOutput(name, file).split('\n')),
    );
  });
});

test('paxos-bank prints results and replicas, and keeps track of disconnected nodes', async () => {
  const lines = ['balance 100', 'F(n3)', 'fail n3', 'send 100 101 4', 'printbalance 100-101', 'R(n3)', 'r n3'];
  expect(await type('paxos-bank', [...lines, 'PrintBalance(100)', '(100, 400, 7)', 'flush', '(100)'])).toEqual([
    'Balance(100) = 10',
    'n3 is disconnected',
    'n3 was already disconnected',
    '✓ 100→101: 4',
    'Account 100: n1 : 6, n2 : 6, n3 : 10',
    'Account 101: n1 : 14, n2 : 14, n3 : 10',
    'n3 is reconnected',
    'n3 was not disconnected',
    'n1 : 6, n2 : 6, n3 : 6',
    '✗ 100→400: 7 (cross) - Insufficient balance',
    'Balance(100) = 10',
  ]);
});

test('paxos-bank does not name a node that it may not have reconnected', async () => {
  expect(await type('paxos-bank', ['send 1 2 1', 'LF', 'R(n5)'])).toEqual([
    '✓ 1→2: 1',
    'the leader of cluster 1 is disconnected',
    'the node that LF disconnected is reconnected',
  ]);
});

test("mutex-ledger shows a transfer in another client's copy at once", async () => {
  expect(await type('mutex-ledger', ['clients 4', 'bl', '1: t 4 2.5', 'blockchain 3', '2: Balance Table'])).toEqual([
    'The blockchain is empty.',
    'Balance before: $10.0',
    'Transaction SUCCESS!',
    'Balance after: $7.5',
    expect.stringMatching(/^\|Client<1> pays Client<4> \$2\.5, prev 0{64}, hash [\da-f]{64}\|$/),
    'Balance Table',
    ' Client 1: $7.5, Client 2: $10.0, Client 3: $10.0, Client 4: $12.5',
  ]);
});

test("snapshot-bank's first example can be typed", async () => {
  const typed = await type('snapshot-bank', readGolden('snapshot-bank', 'original-example.txt').split('\n'));
  expect(`${typed.join('\n')}\n`).toBe(readGoldenOutput('snapshot-bank', 'original-example.txt'));
});

test('snapshot-bank reports failures, and can collect a snapshot again', async () => {
  const lines = ['createnode 5 7', 'createnode 6 1', 'receive 5', 'beginsnapshot 5', 'receive 6', 'collectstate'];
  expect(await type('snapshot-bank', [...lines, 'receiveall', 'collectstate', 'flush', 'balance 5'])).toEqual([
    expect.stringMatching(/^Node 5: failed: .*no message is waiting/),
    'Started by Node 5',
    '5 SnapshotToken -1',
    expect.stringMatching(/^Node 5: failed: .*not complete/),
    'node 5 = 7',
  ]);
});

test("branch-bank shows one customer's writes to the next", async () => {
  expect(await type('branch-bank', ['deposit 170', 'withdraw 5000 at 2', 'query as 7 at 3'])).toEqual([
    '{"interface":"deposit","result":"success"}',
    '{"interface":"withdraw","result":"fail"}',
    '{"interface":"query","balance":1170}',
  ]);
});

test.each([
  ['paxos-bank', 'sned 1 2 3', 'unknown command "sned": did you mean "send"?'],
  ['paxos-bank', 'crahs n1', 'unknown command "crahs": did you mean "crash"?'],
  ['paxos-bank', 'send 100', 'usage: send FROM TO AMOUNT, such as "send 100 200 5"'],
  ['paxos-bank', 'send 1 2 3.5', 'invalid amount "3.5": expected an integer'],
  ['paxos-bank', 'F(n1), F(n10)', 'there is no node n10: the bank has 9 nodes'],
  ['paxos-bank', 'printbalance 1..101', 'the range has more than 100 accounts'],
  ['paxos-bank', '(1, 2', 'a closing bracket is missing'],
  ['shard-bank', 'balance 3001', 'there is no account 3001: the accounts are 1 to 3000'],
  ['shard-bank', 'printreshard', 'unknown command "printreshard"'],
  ['mutex-ledger', 'constructor', 'unknown command "constructor": type "help" to list the commands'],
  ['mutex-ledger', 'clients 0', 'invalid number of clients "0": expected 1 to 100'],
  ['snapshot-bank', 'CreateNode 1', 'expected "CreateNode NODE BALANCE", found "1"'],
  ['snapshot-bank', 'BeginSnapshot 4', 'there is no node 4: the nodes are 1, 2, 3'],
  ['branch-bank', 'deposit 5 at 9 as 4', 'there is no branch 9: the branches are 1, 2, 3'],
  ['branch-bank', 'deposit 1.5', 'invalid amount "1.5": expected an integer'],
])('%s rejects "%s" and stays as it was', (name, line, message) => {
  const prompt = courseOf(SYSTEMS[name]!)!.prompt;
  const reader = openReader(name);
  const untouched = openReader(name);
  expect(() => {
    try {
      reader.parse(line);
    } catch (error) {
      if (error instanceof AssignmentInputError) throw new Error(formatPromptError(error, prompt, ['crash']));
    }
  }).toThrow(message);
  for (const example of examplesOf(name)) expect(reader.parse(example)).toEqual(untouched.parse(example));
});
