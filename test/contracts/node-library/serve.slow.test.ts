import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run as runInLibrary } from '../../../src/api/run.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { useNodeProject } from '../../support/node-project.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

/** These tests run programs through the built `touchstone/node`, on every host. */
const project = useNodeProject();

skipConfirmations();

function write(name: string, text: string): string {
  writeFileSync(join(project, name), text);
  return join(project, name);
}

/** A command keeps its simulated processes until this process exits, so each version of a node needs its own file. */
const run = (scenario: string, node: string, ...flags: string[]) =>
  runCli(['run', scenario, '--node', node, '--out', join(project, 'runs'), ...flags]);

const PASSED = { code: 0, out: expect.not.stringContaining('FAIL') };
const failedWith = (text: RegExp) => ({ code: 1, out: expect.stringMatching(text) });

const HOSTS = [
  { host: 'real time', flags: [], transports: ['nats', 'stdio'], test },
  { host: 'the portable simulator', flags: ['--sim', '--simulator', 'portable'], transports: ['nats', 'stdio'], test },
  {
    host: 'the native simulator',
    flags: ['--sim', '--simulator', 'native'],
    // Each start would load the NATS client again, which takes seconds.
    transports: ['stdio'],
    test: testUnlessMissing(probeNativeLink()),
  },
];

/** The built-in programs, without the rest of the library, which a simulator would have to load for every start. */
const builtIn = (bank: string) => `import { program } from '${PACKAGE_ROOT}/dist/src/banks/${bank}/node.js';`;
const SERVE = "import { serve } from 'touchstone/node';";

const raft = write('raft.mjs', `${SERVE} ${builtIn('bank')} serve(program);`);
const snapshots = write('snapshots.mjs', `${SERVE} ${builtIn('snapshot-bank')} serve(program);`);
const unsynced = write(
  'unsynced.mjs',
  `${SERVE} ${builtIn('bank')}
  serve((node, config) => program({ ...node, disk: { ...node.disk, sync: (done) => node.after(1, done) } }, config));`,
);
const noSync = readFileSync(join(PACKAGE_ROOT, 'scenarios/bank/mutant-no-sync.yaml'), 'utf8');
const sixCrashes = noSync.replace(/^(host|expect):.*/gm, '');
const crashes = write('crashes.yaml', sixCrashes);
/** The other crashes only give a simulated disk more chances to lose a write. A real disk loses none when a process is killed. */
const twoCrashes = write(
  'two-crashes.yaml',
  sixCrashes.replace(/\{heal: down-2\}.*\{heal: down-6\}/s, '{heal: down-2}'),
);

const pings = write('pings.yaml', '{name: pings, operations: {ping: {description: ping a node}}}');
const ping = write(
  'ping.yaml',
  `{scenario: ping, system: ${pings}, nodes: {count: 1}, steps: [{client: c1, at: n1, do: ping}], checks: [protocol]}`,
);

const TOKEN = '18446744073709551615';
const TIME = '1700000000.123456789';
const tokens = write(
  'tokens.yaml',
  `{system: ${pings}, nodes: {count: 2}, steps: [{client: c1, at: n1, do: ping, expect: {token: ${TOKEN}}}], checks: [protocol]}`,
);
const forwarder = write(
  'forwarder.mjs',
  `${SERVE} serve((node) => ({
    ping: (request) => node.send('n2', { type: 'pass', token: ${TOKEN}n, time: JSON.rawJSON('${TIME}') }, ({ body }) =>
      node.reply(request, { type: 'ping_ok', token: body.token, time: body.time })),
    pass: (request) => node.reply(request, { type: 'pass_ok', token: request.body.token, time: request.body.time }),
  }));`,
);

/** Each program calls `fail`, which throws on line 5 of the file. In TypeScript, a type before it shifts the compiled lines. */
const FAILURES = {
  'a handler': 'ping: fail',
  'an asynchronous handler': 'async ping() { await 0; fail(); }',
  'a timer': 'ping: () => node.after(1, fail)',
  'a sync callback': 'ping: () => node.disk.sync(fail)',
};
const formatFailing = (handlers: string, isTyped: boolean) => `${SERVE}
${isTyped ? 'interface Unused {\n}' : '\n'}
function fail() {
  throw new Error('my mistake');
}
serve((node) => ({ ${handlers} }));`;

describe.each(HOSTS)('in $host', ({ host, flags, transports, test }) => {
  for (const transport of transports) {
    const on = [...flags, '--transport', transport];

    // The disk is the same on both transports.
    if (transport === 'stdio')
      test(`a bank recovers from crashes on ${transport}`, async () => {
        const scenario = host === 'real time' ? twoCrashes : crashes;
        expect(await run(scenario, `node ${raft}`, ...on)).toMatchObject(PASSED);
      });

    test(`numbers keep their digits through two nodes on ${transport}`, async () => {
      const { code, out } = await run(tokens, `node ${forwarder}`, ...on, '--json');
      const history = readFileSync(JSON.parse(out).runs[0].history, 'utf8');
      const result = history.split('\n').find((line) => line.includes('"k":"ok"') && line.includes('"token"'));
      expect([code, result]).toEqual([0, expect.stringContaining(`"token":${TOKEN},"time":${TIME}`)]);
    });

    test(`a node that consumes messages in its own order gives true evidence on ${transport}`, async () => {
      expect(await run('snapshot-bank/reference-manual-duplicates', `node ${snapshots}`, ...on)).toMatchObject(PASSED);
    });
  }

  if (host !== 'real time')
    test('a bank that does not sync loses transfers', async () => {
      const result = await run(crashes, `node ${unsynced}`, ...flags, '--transport', 'stdio');
      expect(result).toMatchObject(failedWith(/linearizability\//));
    });

  // Only the portable simulator has its own event loop, which must catch each kind of exception.
  const failures = Object.entries(FAILURES).slice(0, host === 'the portable simulator' ? undefined : 2);
  for (const [index, [where, handlers]] of failures.entries())
    test(`an exception in ${where} ends the node, and the report has its line`, async () => {
      // Loading tsx is slow, and one exception per host shows that source maps are used.
      const isTyped = index === 0;
      const file = write(`failing-${index}.${isTyped ? 'mts' : 'mjs'}`, formatFailing(handlers, isTyped));
      const node = isTyped ? `node --import tsx ${file}` : `node ${file}`;
      const result = await run(ping, node, ...flags, '--transport', index % 2 === 0 ? 'nats' : 'stdio');
      expect(result).toMatchObject(failedWith(/died: .*\(code 1: Error: my mistake at failing-\d\.m[jt]s:5\)/));
    });
});

test.each([
  ['node', 'rewritten.mjs'],
  ['node --import tsx', 'rewritten.mts'],
])('the library simulates the current code of a node that "%s" starts', async (command, name) => {
  for (const text of ['first', 'other']) {
    const file = write(name, `${SERVE} serve(() => ({ ping() { throw new Error('${text}'); } }));`);
    const result = await runInLibrary(ping, { node: `${command} ${file}`, sim: true, out: join(project, 'runs') });
    expect(result.explain()).toMatch(new RegExp(`Error:\\s+${text}`));
  }
});

/** Starts a node as n3 without Touchstone, and gives it init and these messages. */
function pipeInto(node: string, messages: object[]) {
  const init = { src: 'c3', body: { type: 'init', msg_id: 1, node_id: 'n3', node_ids: ['n3'] } };
  const input = [init, ...messages].map((message) => `${JSON.stringify({ ...message, dest: 'n3' })}\n`).join('');
  const { status, stdout, stderr } = spawnSync(process.execPath, [node], { input, encoding: 'utf8' });
  const lines = stdout.split('\n').slice(0, -1);
  return { status, stderr, output: lines.map((line) => JSON.parse(line)) };
}

test('a node can pass on requests and replies whose msg_ids are the same', () => {
  const node = write(
    'proxy.mjs',
    `${SERVE} serve((node) => ({
      read: (request) => node.send('n2', request.body, ({ body }) => node.reply(request, body)),
    }));`,
  );
  const { output } = pipeInto(node, [
    { src: 'c1', body: { type: 'read', key: 'a', msg_id: 7 } },
    { src: 'c2', body: { type: 'read', key: 'b', msg_id: 7 } },
    { src: 'n2', body: { type: 'read_ok', value: 'a', msg_id: 1, in_reply_to: 2 } },
    { src: 'n2', body: { type: 'read_ok', value: 'b', msg_id: 2, in_reply_to: 3 } },
  ]);
  expect(output.slice(1)).toMatchObject([
    { dest: 'n2', body: { key: 'a', msg_id: 2 } },
    { dest: 'n2', body: { key: 'b', msg_id: 3 } },
    { dest: 'c1', body: { value: 'a', msg_id: 4, in_reply_to: 7 } },
    { dest: 'c2', body: { value: 'b', msg_id: 5, in_reply_to: 7 } },
  ]);
});

test('without Touchstone, a CommonJS node speaks only what Maelstrom understands', () => {
  const node = write(
    'alone.cjs',
    `require('touchstone/node').serve((node, config) => ({
      read(request) {
        console.log('debugging', config, node.random() < 1);
        node.record('reached', { name: 'read' });
        node.send('lin-kv', { type: 'read', key: 'a\\u2028' }, ({ body }) => node.reply(request, body));
      },
    }));`,
  );
  const answer = { type: 'read_ok', value: '\u2028', in_reply_to: 2 };
  const { status, output, stderr } = pipeInto(node, [
    { src: 'c4', body: { type: 'read', msg_id: 7 } },
    { src: 'seq-kv', body: { ...answer, value: 'from another sender' } },
    { src: 'lin-kv', body: answer },
    { src: 'lin-kv', body: { ...answer, value: 'a duplicate' } },
  ]);
  expect([status, stderr]).toEqual([0, 'debugging {} true\n']);
  expect(output).toEqual([
    { src: 'n3', dest: 'c3', body: { type: 'init_ok', msg_id: 1, in_reply_to: 1 } },
    { src: 'n3', dest: 'lin-kv', body: { type: 'read', key: 'a\u2028', msg_id: 2 } },
    { src: 'n3', dest: 'c4', body: { type: 'read_ok', value: '\u2028', msg_id: 3, in_reply_to: 7 } },
  ]);
});

test.each(['hello', '{}'])('the line %s on stdin gets an explanation instead of a stack trace', (line) => {
  const node = write('idle.mjs', `${SERVE} serve(() => ({}));`);
  const { status, stderr } = spawnSync(process.execPath, [node], { input: `${line}\n`, encoding: 'utf8' });
  expect([status, stderr]).toEqual([
    2,
    expect.stringMatching(/^This line on stdin is not a message: .*\n.*"init".*\n$/),
  ]);
});

test.each([
  ['Transfer', /Possible cause: n2 answered n1's "Transfer" with error 10 \(n2 has no handler/],
  ['dump', /the final balances are unknown: n1 answered "dump" with error 10 \(n1 has no handler/],
  ['collect', /which it had completed, but returned error 10/],
])('the report shows that a node has no handler for %s', async (type, text) => {
  const node = write(
    `without-${type}.mjs`,
    `${SERVE} ${builtIn('snapshot-bank')} serve((node, config) => ({ ...program(node, config), ${type}: undefined }));`,
  );
  const scenario = write(
    'incomplete.yaml',
    `system: snapshot-bank
nodes: 2
steps: [{at: n1, send: {to: n2, amount: 1}}, {at: n1, snapshot: {snapshot: s}}, {until: settled}, {at: n1, collect: {snapshot: s}}]
finally: {balances: {n1: 99}}`,
  );
  const { code, out } = await run(scenario, `node ${node}`, '--sim');
  expect({ code, out: out.replace(/\s+/g, ' ') }).toMatchObject(failedWith(text));
});
