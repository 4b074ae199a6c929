import { NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { lazyJsonText } from '../../history/json/lazy-json.js';
import { createNodeRuntime, type NodeRuntime } from '../../hosts/node-runtime.js';
import { createMemoryDisk } from '../../node-api/memory-disk.js';
import type { NodeProgram } from '../../node-api/program.js';

/** What came of enforcing recorded inputs on node programs. */
export interface NodeReplayResult {
  /** Messages and local events that came out again, word for word. */
  outputs: number;
  /** Where the programs first did something else. */
  difference?: ReplayDifference;
}

export interface ReplayDifference {
  /** Row of the history. */
  row: number;
  node: string;
  recorded: string;
  replayed: string;
}

/**
 * Runs node programs again on what the record says they were given: deliveries in their order, timers that fired, clock
 * readings, lives that began and ended. A node is a deterministic function of these, so everything it says must come
 * out again in the same order; the first thing that does not is the difference. Nodes without a program are passed over.
 */
export function replayNodes(
  history: History,
  programs: Readonly<Record<string, NodeProgram<never>>>,
): NodeReplayResult {
  const kinds = {
    start: history.kindOf('run', 'start'),
    exit: history.kindOf('run', 'exit'),
    deliver: history.kindOf('relay', 'deliver'),
  };
  const readings = collectClockReadings(history);
  const incarnations = new Map<number, ReplayedIncarnation>();
  let outputs = 0;
  for (let row = 0; row < history.length; row++) {
    const process = history.process[row]!;
    if (process < 0) continue;
    const { participant, role } = history.processes[process]!;
    if (role !== 'node' || !Object.hasOwn(programs, participant)) continue;
    if (history.kind[row] === kinds.start) {
      incarnations.set(
        process,
        createReplayedIncarnation(participant, programs[participant]!, readings.get(process) ?? []),
      );
      continue;
    }
    const incarnation = incarnations.get(process);
    if (incarnation === undefined) continue;
    let difference: Omit<ReplayDifference, 'row' | 'node'> | undefined;
    if (history.kind[row] === kinds.deliver) incarnation.inbox.push(formatEnvelope(history, row));
    else if (history.kind[row] === kinds.exit) difference = incarnation.expectCrash(history.why(row));
    else if (history.position[row]! >= 0) {
      difference = incarnation.expectOutput(history, row);
      outputs++;
    }
    if (difference !== undefined)
      return { outputs: outputs - 1, difference: { row, node: participant, ...difference } };
  }
  return { outputs };
}

interface ReplayedIncarnation {
  /** Deliveries in their order, as texts. */
  inbox: string[];
  /** Lets it go on until it says something, and compares that with the row. */
  expectOutput(history: History, row: number): Pick<ReplayDifference, 'recorded' | 'replayed'> | undefined;
  /** Lets it go on to its end: it must throw. */
  expectCrash(why: string): Pick<ReplayDifference, 'recorded' | 'replayed'> | undefined;
}

function createReplayedIncarnation(node: string, program: NodeProgram<never>, readings: number[]): ReplayedIncarnation {
  const inbox: string[] = [];
  const pendingOutputs: { text: string; seen: number | undefined }[] = [];
  const timers: (() => void)[] = [];
  const syncs: ((error?: string) => void)[] = [];
  let consumed = 0;
  let crashMessage: string | undefined;
  const incarnation: NodeRuntime = createNodeRuntime(node, program, {
    publish: (to, body, _seq, seen) => pendingOutputs.push({ text: formatMessage(to, lazyJsonText(body)), seen }),
    report: (event, _seq, seen) => pendingOutputs.push({ text: lazyJsonText(event), seen }),
    setTimer: (_ms, action) => {
      timers.push(action);
      return { cancel() {} };
    },
    now: () => readings.shift() ?? 0,
    disk: createMemoryDisk((done) => void syncs.push(done)),
  });

  function runCatching(action: () => void): void {
    try {
      action();
    } catch (error) {
      crashMessage = error instanceof Error ? error.message : String(error);
    }
  }

  function consumeUpTo(delivery: number): void {
    while (
      pendingOutputs.length === 0 &&
      consumed < delivery &&
      consumed < inbox.length &&
      crashMessage === undefined
    ) {
      const payload = inbox[consumed++]!;
      runCatching(() => incarnation.consume(consumed, JSON.parse(payload)));
    }
  }

  return {
    inbox,
    expectOutput(history, row) {
      const seen = history.seen[row]!;
      consumeUpTo(seen >= 0 ? seen : deliveriesHandedAt(history, row));
      const { k } = history.kinds[history.kind[row]!]!;
      if (pendingOutputs.length === 0 && k === NODE_KINDS.timer) {
        const fired = timers[Number(history.body(row).timer) - 1];
        if (fired !== undefined) runCatching(fired);
      }
      if (pendingOutputs.length === 0 && k === NODE_KINDS.synced) {
        const { sync, error } = history.body(row) as { sync: number; error?: string };
        const done = syncs[sync - 1];
        if (done !== undefined) runCatching(() => done(error));
      }
      const recorded = formatOutput(history, row);
      const next = pendingOutputs.shift();
      if (next === undefined)
        return { recorded, replayed: crashMessage === undefined ? 'nothing' : `it died: ${crashMessage}` };
      if (next.text !== recorded) return { recorded, replayed: next.text };
      if ((next.seen ?? -1) === seen) return undefined;
      return { recorded: `${recorded} after ${seen} deliveries`, replayed: `the same after ${next.seen}` };
    },
    expectCrash(why) {
      consumeUpTo(inbox.length);
      if (crashMessage !== undefined) return undefined;
      return {
        recorded: `it ended: ${why}`,
        replayed: pendingOutputs.length === 0 ? 'it lives' : pendingOutputs[0]!.text,
      };
    },
  };
}

/** How many deliveries a life that gives no Ts-Seen says it had been handed; 0 where it does not say. */
function deliveriesHandedAt(history: History, row: number): number {
  if (history.kinds[history.kind[row]!]!.v !== 'node') return 0;
  const { handed } = history.body(row);
  return typeof handed === 'number' ? handed : 0;
}

/** What each life's clock showed, in the order in which its program looked. */
function collectClockReadings(history: History): Map<number, number[]> {
  const now = history.kindOf('node', NODE_KINDS.now);
  const readings = new Map<number, number[]>();
  for (let row = 0; now >= 0 && row < history.length; row++) {
    if (history.kind[row] !== now) continue;
    const process = history.process[row]!;
    if (!readings.has(process)) readings.set(process, []);
    readings.get(process)!.push(Number(history.body(row).ns));
  }
  return readings;
}

/** A delivered message as its receiver got it. */
function formatEnvelope(history: History, row: number): string {
  const sent = history.ref[row]!;
  const src = history.processes[history.process[sent]!]!.participant;
  const dest = history.processes[history.process[row]!]!.participant;
  return `{"src":${JSON.stringify(src)},"dest":${JSON.stringify(dest)},"body":${history.bodyText(sent)}}`;
}

function formatOutput(history: History, row: number): string {
  const body = history.bodyText(row);
  if (history.kinds[history.kind[row]!]!.v === 'node') return body;
  return formatMessage(history.participants[history.to[row]!] ?? '', body);
}

function formatMessage(to: string, body: string): string {
  return `to ${to}: ${body}`;
}
