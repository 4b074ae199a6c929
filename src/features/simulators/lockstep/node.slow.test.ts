import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCodeBlocks } from '../../../../test/support/docs/code-blocks.js';
import { UPDATE_GOLDEN } from '../../../../test/support/golden.js';
import type { HostListener } from '../../../hosts/host.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { createMachineSimulator, type MachineSimulator } from '../machine-simulator.js';
import { createLinkCommandFactory } from './environment.js';
import { discardPooledProcesses } from './pool.js';

const TESTDATA = join(PACKAGE_ROOT, 'src/features/simulators/lockstep/testdata');
const TINY_LINK = ['sh', join(TESTDATA, 'tiny-link.sh')];
const INIT = Buffer.from('{"src":"harness","dest":"n1","body":{"type":"init","msg_id":0}}');

afterEach(() => {
  discardPooledProcesses();
  delete process.env.TOUCHSTONE_STEP_LIMIT;
});

/** A link that runs a shell script, in which `say` and `hear` write and read frames. */
const script = (text: string) => ['sh', '-c', `. ${TESTDATA}/frames.sh; ${text}`];
/** A link that runs `text` for every step. */
const everyStep = (text: string) =>
  script(`say 'ready 1'; while hear; do if [ $word = end ]; then say 'ready 1'; else ${text}; fi; done`);

/** Starts n1, lets `plan` schedule further actions, and runs to the end. A local event `mark` crashes the node. */
function simulateNode(
  command: string[],
  plan: (host: MachineSimulator) => void = () => {},
  seed = 1,
  powerLoss = true,
) {
  const trace: string[] = [];
  const listener: HostListener = {
    started() {},
    published: (_node, _incarnation, to, _payload, { seq, seen }) => trace.push(`send ${to} ${seq} ${seen}`),
    reported(node, incarnation, payload) {
      trace.push(String(payload));
      if (String(payload) === 'mark') host.end(node, incarnation, 'kill');
    },
    exited: (_node, _incarnation, { code, signal, afterDiskError, stderrTail }) =>
      trace.push(['ended', signal ?? code, afterDiskError && 'crashed', stderrTail].filter(Boolean).join(' ')),
    broken: (problem) => trace.push(problem),
  };
  const host = createMachineSimulator(
    { seed, programs: { n1: createLinkCommandFactory()(command) }, inbox: 0, powerLoss },
    listener,
  );
  try {
    host.start('n1', 1);
    plan(host);
    host.run(() => false);
  } finally {
    host.close();
  }
  return { host, trace, output: host.output.map(({ text }) => text) };
}

const deliverInit = (host: MachineSimulator) => host.deliver('n1', 1, 1, INIT);
const restartAt = (time: number) => (host: MachineSimulator) =>
  host.schedule(time, () => {
    host.end('n1', 1, 'kill');
    host.start('n1', 2);
  });

test('the simulator and a tiny link produce the example exchange of the specification', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const transcript = join(folder, 'transcript');
  const { trace, output } = simulateNode([...TINY_LINK, transcript], (host) => {
    deliverInit(host);
    host.schedule(1e9, () => host.end('n1', 1, 'kill'));
    // Starting another incarnation makes the simulator wait for the `ready` that follows `end`.
    host.schedule(2e9, () => host.start('n1', 2));
  });
  const [, first, dataFolder] = /^(.*?"TOUCHSTONE_DATA_DIR":"([^"]*)".*?)> start/s.exec(
    readFileSync(transcript, 'utf8'),
  )!;
  rmSync(folder, { recursive: true });
  const exchange = first!
    .replace(dataFolder!, '/tmp/data')
    .replace(/(?<=> start \d+ \d+ )\d+/, (length) => String(Number(length) - dataFolder!.length + '/tmp/data'.length));
  const page = join(PACKAGE_ROOT, 'specs/lockstep.md');
  if (UPDATE_GOLDEN) writeFileSync(page, readFileSync(page, 'utf8').replace(/(?<=```text exchange\n)[^`]*/, exchange));
  expect(parseCodeBlocks(readFileSync(page, 'utf8')).find(({ info }) => info === 'text exchange')!.text).toBe(exchange);
  expect(trace).toEqual(['send harness 1 1', 'ended SIGKILL']);
  expect(output).toEqual(['[t=0.000000] starting', '[t=2.000000] starting']);
});

describe('faults', () => {
  test('a crash discards the rest of the step', () => {
    const link = everyStep("say 'send n2 1 -'; say 'event 2 0' mark; say 'send n3 3 0'; say 'exit 1'; say 'ready 1'");
    expect(simulateNode(link).trace).toEqual(['send n2 1 undefined', 'mark', 'ended SIGKILL']);
  });

  test('"kill soon" can crash a node between any two frames', () => {
    const link = everyStep("[ $word = start ] || for n in 1 2 3 4 5 6; do say 'event - -' $n; done; say 'idle -'");
    const plan = (host: MachineSimulator) =>
      host.schedule(1e6, () => {
        host.end('n1', 1, 'kill soon');
        deliverInit(host);
      });
    const events = Array.from({ length: 20 }, (_, seed) => simulateNode(link, plan, seed).trace.length - 1);
    expect([...new Set(events)].sort()).toEqual([0, 1, 2, 3, 4]);
  });

  const sleeper = everyStep(
    `if [ $word = start ]; then say "idle $((monotonic + 100000000))"; else say 'event - -' "$line"; say 'idle -'; fi`,
  );

  test('drift affects timers and both clocks, and skew only the wall clock', () => {
    const { host, trace } = simulateNode(sleeper, (host) => host.setClock!('n1', { by: -30e6, drift: 0.25 }));
    expect([host.now(), trace]).toEqual([80e6, ['wake 82659511000000 1704067200070000000 0']]);
  });

  test('a timer does not fire early if the clock slows down', () => {
    const slowDown = (host: MachineSimulator) =>
      host.schedule(50e6, () => host.setClock!('n1', { by: 0, drift: -0.5 }));
    const { host, trace } = simulateNode(sleeper, slowDown);
    expect([host.now(), trace]).toEqual([150e6, [expect.stringMatching(/^wake 82659511000000 /)]]);
  });

  test('a paused node gets its inputs when it resumes', () => {
    const { trace } = simulateNode(sleeper, (host) => {
      host.schedule(1e6, () => host.pause('n1', 1, true));
      host.schedule(500e6, () => host.pause('n1', 1, false));
    });
    expect(trace).toEqual(['wake 82659911000000 1704067200500000000 0']);
  });

  test('an exit after a failed sync is a crash', () => {
    const { trace } = simulateNode(TINY_LINK, (host) => {
      host.setDisk!('n1', { fail: 1 });
      deliverInit(host);
    });
    expect(trace).toEqual(['ended 1 crashed startingEIO']);
  });

  test.each([
    ['ready 1 - space', 'ended 1 crashed'],
    ['ready 1', 'ended 1'],
  ])('a full disk after "%s" gives: %s', (ready, end) => {
    const link = script(`say '${ready}'; hear; case $line in *full*) say nospace; esac; say 'exit 1'`);
    expect(simulateNode(link, (host) => host.setDisk!('n1', { full: true })).trace).toEqual([end]);
  });

  test('a crash cuts no file changes of a program with a memory map', () => {
    const link = everyStep(`cd "$TOUCHSTONE_DATA_DIR"
      case $word in
        start) if [ -e f ]; then say 'event - -' "$(cat f)"; else : >f; say 'open 1 f'; say mapped; fi ;;
        deliver) printf 012345 >f; for n in 0 1 2 3 4; do say "write 1 $n" $n; done; say 'send n2 1 -' ;;
        flush) [ ! -s f ] || say 'write 1 5' 5 ;;
      esac; say 'idle -'`);
    const plan = (host: MachineSimulator) => {
      host.schedule(1e6, () => {
        host.end('n1', 1, 'kill soon');
        deliverInit(host);
      });
      host.schedule(1e9, () => host.start('n1', 2));
    };
    const traces = Array.from({ length: 8 }, (_, seed) => simulateNode(link, plan, seed, false).trace.join(' '));
    expect(new Set(traces).add('ended SIGKILL ')).toEqual(new Set(['ended SIGKILL ', 'ended SIGKILL 012345']));
  });

  test('a restarted node finds its synced data, and may have lost the rest', () => {
    const link = everyStep(`cd "$TOUCHSTONE_DATA_DIR"
      if [ $word = synced ]; then printf b >>f; say 'write 1 1' b
      elif [ -e f ]; then say 'event - -' "$(cat f)"
      else printf a >f; say 'open 1 f'; say 'write 1 0' a; say 'sync 1 x'; fi
      say 'idle -'`);
    const found = Array.from({ length: 12 }, (_, seed) => simulateNode(link, restartAt(1e9), seed).trace.at(-1));
    expect([...new Set(found)].sort()).toEqual(['a', 'ab']);
  });
});

test('a node that polls cannot stop virtual time', () => {
  const link = everyStep(`say 'event - -'; say "idle $monotonic"`);
  const { trace } = simulateNode(link, (host) => host.schedule(20e6, () => host.end('n1', 1, 'stop')));
  expect(trace.length).toBeLessThan(40);
});

describe('processes', () => {
  const identify = `say 'event - -' "$$ $TOUCHSTONE_DATA_DIR"; say 'idle -'`;

  test('are reused until they are discarded, which kills them and removes their folders', () => {
    const identity = () => simulateNode(everyStep(identify)).trace[0]!;
    const first = identity();
    expect(identity()).toBe(first);
    discardPooledProcesses();
    const [pid, folder] = first.split(' ');
    expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
    expect(existsSync(folder!)).toBe(false);
    expect(identity()).not.toBe(first);
  });

  test('are replaced if their link exits after an incarnation', () => {
    const { trace } = simulateNode(script(`say 'ready 1'; hear; ${identify}; hear`), restartAt(1e6));
    expect(trace).toEqual([expect.any(String), 'ended SIGKILL', expect.any(String)]);
    expect(trace[2]).not.toBe(trace[0]);
  });

  test('that die are quoted, without the real path of the data folder', () => {
    const { trace } = simulateNode(everyStep(`say 'send n2 - x'; echo "no space in $TOUCHSTONE_DATA_DIR" >&2; exit 3`));
    expect(trace).toEqual(['send n2 undefined NaN', 'ended 3 no space in $TOUCHSTONE_DATA_DIR']);
  });

  test('that hang are asked for their stack, and abort the run', () => {
    const link = script(`trap 'echo in main >&2; exit' USR1; say 'ready 1 SIGUSR1'; hear; while :; do sleep 1; done`);
    process.env.TOUCHSTONE_STEP_LIMIT = '1';
    const { host, trace } = simulateNode(link);
    expect(host.hasHung()).toBe(true);
    expect(trace[0]).toMatch(/^n1 hung at t=0.000 s, while starting: it .* run it on a broker.*in main$/s);
  });
});

test('a step that produces too much aborts the run', () => {
  const { trace } = simulateNode(everyStep("yes 'event - - 0' >&4"));
  expect(trace[0]).toMatch(/^n1 exceeded the simulator's limit: it produced more than 200000 messages/);
});

test.each<[string, string[], string]>([
  ['no link', ['sh', '-c', 'echo invalid URL; exit 1'], 'exited with code 1 without connecting to the simulator'],
  ['a missing program', ['./no-such-program'], 'it cannot be started: no such program'],
  ['another version', script("say 'ready 2 new arguments'; hear"), 'speaks version 2 of the lockstep protocol'],
  ['a step before ready', script("say 'idle -'; hear"), 'sent "idle" instead of "ready"'],
  ['ready during an incarnation', everyStep("say 'ready 1'"), 'sent "ready" before its incarnation had ended'],
  [
    'an unsupported call',
    everyStep("say unsupported 'it starts a thread at a.py:3'"),
    ': it starts a thread at a.py:3.',
  ],
  ['a build step that is taken for the node', everyStep("say 'exit 0'"), 'exited with code 0 and published nothing'],
  ['an invalid time', everyStep("say 'idle soon'"), 'sent the malformed frame "idle soon"'],
  ['a path outside the data folder', everyStep("say 'mkdir ..%2Fx'; say 'idle -'"), 'sent the path "../x"'],
  ['an impossible change', everyStep("say 'write 9 0' x; say 'idle -'"), 'the simulated disk rejected "write"'],
  [
    'a file that the link did not report',
    everyStep(`echo x >"$TOUCHSTONE_DATA_DIR/bank.db"; say 'idle -'`),
    'n1 changed "bank.db" in its data folder',
  ],
  [
    'a write that the link did not report',
    everyStep(`echo x >"$TOUCHSTONE_DATA_DIR/f"; say 'open 1 f'; say 'idle -'`),
    'n1 changed "f" in its data folder',
  ],
])('refuses %s', (_, command, message) => {
  const run = () => simulateNode(command, (host) => host.schedule(1e6, () => host.end('n1', 1, 'stop')));
  expect(run).toThrow(
    expect.objectContaining({ name: NotSimulableError.name, message: expect.stringContaining(message) }),
  );
});
