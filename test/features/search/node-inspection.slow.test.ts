/** The state that nodes offer, and `replay --inspect`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'inspect-')));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
afterAll(() => rmSync(folder, { recursive: true }));

const CLI = join(PACKAGE_ROOT, 'dist/src/cli/main.js');

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const program = (
  state: string,
) => `import { serve } from '${pathToFileURL(join(PACKAGE_ROOT, 'dist/src/api/node.js'))}';

type Unused = {
  shifts: 'the lines of the compiled code';
};

serve((node) => {
  let count: number = 0;
  node.state(() => ${state});
  return {
    echo(request) {
      count += 1;
      node.reply(request, { type: 'echo_ok', echo: count === 3 ? 'wrong' : request.body.echo });
    },
  };
});
`;

const PYTHON = `import json, sys
count = 0
def echo(body):
    global count
    count += 1
    return {'echo': 'wrong' if count == 3 else body['echo']}
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    fields = echo(body) if body['type'] == 'echo' else {}
    reply = {**fields, 'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
`;

const scenario = write('echo.yaml', 'system: echo\nnodes: 1\nsteps: [{echo: a}, {echo: b}, {echo: c}, {echo: d}]');

async function runFailing(node: string, ...flags: string[]) {
  const { code, out } = await runCli([
    'run',
    scenario,
    '--sim',
    '--node',
    node,
    '--out',
    join(folder, 'runs'),
    '--json',
    ...flags,
  ]);
  expect(code).toBe(1);
  const [run] = JSON.parse(out).runs;
  const reply = readFileSync(run.history, 'utf8')
    .split('\n')
    .find((line) => line.includes('"wrong"'))!;
  return {
    ...run,
    replay: [CLI, 'replay', run.history, '--node', node, '--at', String(JSON.parse(reply).i), '--inspect', 'n0'],
  };
}

test('a failure shows the state after its last event, bounded and masked', async () => {
  const state = `({ count, seen: new Map([['<b>', new Set([1n])]]), password: 'hunter2-hunter2', log: Array(1e6).fill(globalThis) })`;
  const node = `node ${write('state.mts', program(state))}`;
  const page = join(folder, 'page.html');
  const { nodeStates } = await runFailing(node, '--html', page);
  expect(nodeStates.nodes).toMatchObject([
    { node: 'n0', value: { count: 3, seen: { '<b>': ['1'] }, password: '***' } },
  ]);
  expect(JSON.stringify(nodeStates).length).toBeLessThan(8000);
  expect(readFileSync(page, 'utf8')).toMatch(/State of the nodes after[\s\S]*&lt;b&gt;/);
  const { out } = await runCli(['run', scenario, '--sim', '--node', node, '--out', join(folder, 'runs')]);
  expect(out).toMatch(/^state {4}n0 after #\d+: \{"count":3,.{0,400}$/m);
});

test('a program may pass its state function to serve', async () => {
  const text = program('0')
    .replace('node.state(() => 0);', '')
    .replace(/\}\);\n$/, "}, { state: () => 'passed' });");
  const { nodeStates } = await runFailing(`node ${write('option.mts', text)}`);
  expect(nodeStates.nodes).toEqual([{ node: 'n0', value: 'passed' }]);
});

test.each([
  [`{ throw new Error('no state'); }`, 'Error: no state'],
  ['process.exit(1)', 'it did not return'],
])('the state function %s changes no verdict', async (state, error) => {
  const { verdict, nodeStates } = await runFailing(`node ${write(`failing-${error.length}.mts`, program(state))}`);
  expect([verdict, nodeStates.nodes]).toEqual(['fail', [{ node: 'n0', error }]]);
});

test('a debugger finds a TypeScript node at the start of the failing handler, however long it stays', async () => {
  const { replay } = await runFailing(`node --import tsx ${write('node.mts', program('count'))}`);
  const child = spawn(process.execPath, replay, {
    timeout: 60_000,
    env: { ...process.env, TOUCHSTONE_STEP_LIMIT: '1' },
  });
  const exit = once(child, 'exit');
  try {
    let printed = '';
    const url = await new Promise<string>((resolve, reject) => {
      child.stderr.on('data', (chunk) => {
        printed += chunk;
        const [, found] = /(ws:\/\/127\.0\.0\.1:\S+)\n/.exec(printed) ?? [];
        if (found !== undefined) resolve(found);
      });
      exit.then(() => reject(new Error(printed)));
    });
    const socket = new WebSocket(url);
    await once(socket, 'open');
    const maps = new Map<string, string>();
    const answers = new EventTarget();
    socket.addEventListener('message', ({ data }) => {
      const { id, method, params, result } = JSON.parse(data);
      if (method === 'Debugger.scriptParsed') maps.set(params.scriptId, params.sourceMapURL);
      answers.dispatchEvent(new CustomEvent(String(id ?? method), { detail: result ?? params }));
    });
    const signal = AbortSignal.timeout(60_000);
    const next = async (name: string) => (await once(answers, name, { signal }))[0].detail;
    let lastId = 0;
    function call(method: string, params = {}) {
      socket.send(JSON.stringify({ id: ++lastId, method, params }));
      return next(String(lastId));
    }
    const paused = next('Debugger.paused');
    await call('Debugger.enable');
    await call('Runtime.runIfWaitingForDebugger');
    const [{ location, callFrameId }] = (await paused).callFrames;
    const map = JSON.parse(Buffer.from(maps.get(location.scriptId)!.split(',')[1], 'base64').toString());
    const { originalLine } = new SourceMap(map).findEntry(location.lineNumber, location.columnNumber) as {
      originalLine: number;
    };
    expect(map.sourcesContent[0].split('\n')[originalLine].trim()).toBe('count += 1;');
    // This is longer than the limit for a step.
    await delay(2500);
    const { result } = await call('Debugger.evaluateOnCallFrame', {
      callFrameId,
      expression: 'count + request.body.echo',
    });
    expect(result.value).toBe('2c');
    await call('Debugger.resume');
    expect((await exit)[0]).toBe(0);
  } finally {
    child.kill();
  }
}, 120_000);

test('a Python node stops in pdb, which needs a terminal', async () => {
  const { replay } = await runFailing(`python3 ${write('node.py', PYTHON)}`);
  const child = spawn('python3', ['-c', 'import pty, sys; pty.spawn(sys.argv[1:])', process.execPath, ...replay], {
    timeout: 60_000,
  });
  const commands = ['p "seen", count, body["echo"]\n', 'continue\n'];
  let printed = '';
  child.stdout.on('data', (chunk) => {
    printed += chunk;
    if (printed.endsWith('(Pdb) ')) child.stdin.write(commands.shift() ?? 'quit\n');
  });
  await once(child, 'close');
  expect(printed).toContain("('seen', 2, 'c')");
  expect(printed).toContain('The run has ended');
  const piped = spawn(process.execPath, replay);
  expect((await once(piped, 'exit'))[0]).toBe(2);
}, 120_000);

test.each([
  [['--inspect', 'n0'], '--inspect needs the event'],
  [['--inspect', 'n7', '--at', '5'], 'n7'],
  [['--inspect', 'n0', '--at', '5'], 'needs a Node.js or Python program'],
])('replay %j is refused', async (flags, message) => {
  const builtIn = write('built-in.yaml', 'system: mutex-ledger\nsteps: [balance]');
  const { code, err } = await runCli(['replay', builtIn, ...flags.map((flag) => flag.replace('n0', 'n1'))]);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
});
