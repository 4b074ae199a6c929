import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { RunResult } from '../../../src/run/result.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { javascriptProgram, summarizeStdioRun, useStdioPrograms } from '../../support/examples/stdio-programs.js';
import { probeProgram, testUnlessMissing } from '../../support/external-programs.js';

// Whatever Maelstrom tolerates in a node must pass, and a node must see nothing that Maelstrom would not send.

const { folder, simulate, runInRealTime } = useStdioPrograms();

/** Builds a node from the body of a function that handles every message. `init` is answered afterward. */
const nodeThat = (handler: string) =>
  javascriptProgram(`let me, all, count = 0; const state = new Map();
const write = (message) => console.log(JSON.stringify(message));
const send = (dest, body) => write({ src: me, dest, body });
const reply = ({ src, body }, fields) => send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
function handle(message, line) { const { src, body } = message, { type } = body; ${handler} }
readline.createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line), isInit = message.body.type === 'init';
  if (isInit) ({ node_id: me, node_ids: all } = message.body);
  if (handle(message, line) !== 'defer' && isInit) reply(message, { msg_id: null });
});`);

const ECHO = "if (type === 'echo') reply(message, { echo: body.echo });";

const options = (system: string, more: object = {}) => ({
  scenario: { system, workload: { clients: 2, operations: 12 }, checks: undefined, ...more },
});

const warningsOf = ({ checks }: RunResult) => checks.flatMap(({ coverage }) => coverage.warnings).join('\n');

function expectPass(result: RunResult): void {
  expect(summarizeStdioRun(result)).toMatchObject({ violations: [], broken: undefined });
  expect(result.checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
}

describe.each([
  ['in the simulator', simulate],
  ['in real time', runInRealTime],
])('%s', (_, run) => {
  test('a node gets only what Maelstrom would send', async () => {
    const node = nodeThat(`
      const fields = { init: 'msg_id,node_id,node_ids', topology: 'msg_id,topology', broadcast: 'message,msg_id', read: 'msg_id' };
      const isNew = !state.has(src + '/' + body.msg_id); state.set(src + '/' + body.msg_id);
      if (Object.keys(body).filter((key) => key !== 'type').sort().join() !== fields[type] || !isNew ||
          Object.keys(message).sort().join() !== 'body,dest,id,src' || !/^c\\d$/.test(src) || body.msg_id > 20 ||
          all.join() !== 'n0,n1' || (type === 'init') !== (count++ === 0)) throw new Error(line);
      if (type !== 'init') reply(message, type === 'read' ? { messages: [] } : {});`);
    const result = await run(node, options('broadcast', { checks: ['protocol', 'progress'] }));
    expectPass(result);
    expect(warningsOf(result)).toBe('');
  });
});

test('a request may be forwarded as it is, to a node and then to a service', () => {
  const node = nodeThat(`
    if (line.split('"id"').length !== 2) throw new Error(line);
    if (type !== 'init') write({ ...message, dest: me === 'n0' ? 'lin-kv' : 'n0' });`);
  const workload = { clients: 4, operations: 100 };
  expectPass(simulate(node, options('lin-kv', { workload })));
});

test('a node may wait for a peer and a service before it replies to init', () => {
  const node = nodeThat(`${ECHO}
    if (type === 'init') { state.set('init', message); send(all.find((id) => id !== me), { type: 'ping' }); return 'defer'; }
    if (type === 'ping') reply(message);
    if (type === 'ping_ok') send('lin-tso', { type: 'ts', msg_id: 1 });
    if (type === 'ts_ok') reply(state.get('init'));`);
  expectPass(simulate(node, options('echo')));
});

test('IDs that differ only beyond 2^53 are distinct, and equal ones are not', () => {
  const generating = (last: string) =>
    nodeThat(`if (type === 'generate') console.log(JSON.stringify({ src: me, dest: src,
      body: { type: 'generate_ok', in_reply_to: body.msg_id, id: 'ID' } }).replace('"ID"', 2n ** 63n + BigInt(${last})));`);
  expectPass(simulate(generating('2 * count++ + all.indexOf(me)'), options('unique-ids')));
  expect(summarizeStdioRun(simulate(generating('1'), options('unique-ids'))).violations[0]).toContain(
    '9223372036854775809',
  );
});

test('odd messages between nodes are not judged, and those to clients only cause warnings', () => {
  const node = nodeThat(`
    if (type !== 'echo' || !src.startsWith('c')) return;
    for (const dest of all) for (const odd of [{}, { type: 7, tx: 1, clock: 0.5 }, { type: 'echo', msg_id: null },
      { type: 'echo_ok', in_reply_to: 0, tx: 'c1-1' }, { type: 'error', in_reply_to: null }]) send(dest, odd);
    send(src, {}); send(src, { type: 'echo_ok', in_reply_to: null });
    reply(message, { echo: body.echo, served_by: me }); reply(message, { type: 'error', code: 11 }); reply(message);`);
  const result = simulate(node, options('echo'));
  expectPass(result);
  expect(warningsOf(result)).toMatch(/n\d sent c\d a message of type "echo_ok" .* with extra fields \(served_by\)/);
  expect(warningsOf(result)).toMatch(/"untyped" .* replies to no request/);
  expect(warningsOf(result)).toMatch(/is malformed: the body must have required property 'echo'/);
});

test('a timeout is a warning', () => {
  const node = nodeThat("if (type === 'generate' && count++ > 0) reply(message, { id: me + count });");
  const result = simulate(node, options('unique-ids'));
  expectPass(result);
  expect(warningsOf(result)).toMatch(/2 operations timed out while no fault was active/);
});

test('a partition drops messages between nodes, and services only have the latency', () => {
  const node = nodeThat(`${ECHO}
    if (type === 'echo') for (const dest of [all.find((id) => id !== me), 'lin-tso']) send(dest, { type: 'ts', msg_id: 1 });`);
  const faults = [{ at: '0ms', partition: { isolate: 'n0' } }];
  const log = simulate(node, options('echo', { faults, network: { delay: '1ms', duplicate: 1 } })).log!;
  const rowsOf = (kind: string) => [...log.kind.keys()].filter((row) => log.kind[row] === log.kindOf('relay', kind));
  const processAt = (row: number) => log.processes[log.process[row]!]!;
  expect(new Set(rowsOf('drop').map((row) => processAt(row).role))).toEqual(new Set(['node']));
  expect(rowsOf('hold')).toEqual([]);
  const toService = rowsOf('deliver').filter((row) => processAt(row).role === 'service');
  expect(toService.map((row) => log.time[row]! - log.time[log.ref[row]!]!)).toEqual(Array(12).fill(1e6));
});

test.each([
  [
    'prints text',
    `${ECHO} if (me === 'n1') console.log('hello');`,
    /^garbled: n1 wrote invalid output: the line `hello`/,
  ],
  ['exits', `${ECHO} if (me === 'n1' && count++ > 1) process.exit(3);`, /^died: n1 exited unexpectedly \(code 3/],
  ['sends to nobody', `${ECHO} if (me === 'n1') send('n2', {});`, /^direction: n1 sent .* to n2, which is not a node/],
  [
    'omits a field',
    "if (type === 'echo') reply(message, me === 'n1' ? {} : body);",
    /^malformed: n1 sent c\d a malformed/,
  ],
])('a node that %s is named', (_, handler, violation) => {
  expect(summarizeStdioRun(simulate(nodeThat(handler), options('echo'))).violations).toContainEqual(
    expect.stringMatching(violation),
  );
});

describe("the example on Maelstrom's Go library", () => {
  const source = join(PACKAGE_ROOT, 'examples/maelstrom/go');
  const testGo = testUnlessMissing(probeProgram('go and its modules', source, 'go', 'mod', 'download'));
  const binary = join(folder, 'maelstrom-node');
  let isBuilt = false;

  for (const system of ['unique-ids', 'broadcast', 'g-counter'])
    testGo(`passes ${system} under a partition`, async () => {
      if (!isBuilt) execFileSync('go', ['build', '-o', binary], { cwd: source });
      isBuilt = true;
      const scenario = {
        nodes: { count: 3, run: { command: [binary, system] } },
        workload: { rate: 200, duration: '300ms' },
        faults: [{ at: '0ms', partition: { isolate: 'n0' } }],
        limits: { quiet: '200ms' },
      };
      expectPass(await runInRealTime(nodeThat(''), options(system, scenario)));
    });
});
