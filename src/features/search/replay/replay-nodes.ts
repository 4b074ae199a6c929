import { NODE_KINDS } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { lazyJsonText } from '../../../history/json/lazy-json.js';
import { createMemoryDisk } from '../../../hosts/node-api/memory-disk.js';
import type { NodeProgram } from '../../../hosts/node-api/program.js';
import { createNodeRuntime, type NodeRuntime } from '../../../hosts/node-runtime.js';

/** The result of replaying recorded inputs against node programs. */
export interface NodeReplayResult {
  /** Number of messages and local events that were reproduced exactly. */
  outputs: number;
  /** The first point at which a program's output differed from the history. */
  difference?: ReplayDifference;
}

export interface ReplayDifference {
  /** Index of the event in the history. */
  row: number;
  node: string;
  recorded: string;
  replayed: string;
}

/**
 * Reruns node programs on their recorded inputs: deliveries, timer firings, clock readings, and the start and end of
 * each incarnation. A node is a deterministic function of these inputs, so it must produce the same outputs in the same
 * order. Stops at the first output that differs. Nodes without an entry in `programs` are skipped.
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
  /** Delivered messages in order, as JSON text. */
  inbox: string[];
  /** Runs the program until its next output and compares that output with the event at `row`. */
  expectOutput(history: History, row: number): Pick<ReplayDifference, 'recorded' | 'replayed'> | undefined;
  /** Feeds the program its remaining deliveries and expects it to throw. */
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
        return { recorded, replayed: crashMessage === undefined ? 'no output' : `the node crashed: ${crashMessage}` };
      if (next.text !== recorded) return { recorded, replayed: next.text };
      if ((next.seen ?? -1) === seen) return undefined;
      return {
        recorded: `${recorded} after ${seen} deliveries`,
        replayed: `the same output after ${next.seen} deliveries`,
      };
    },
    expectCrash(why) {
      consumeUpTo(inbox.length);
      if (crashMessage !== undefined) return undefined;
      return {
        recorded: `the node exited: ${why}`,
        replayed: pendingOutputs.length === 0 ? 'the node keeps running' : pendingOutputs[0]!.text,
      };
    },
  };
}

/** Returns the delivery count in a local event's `handed` field, or 0 if there is none. Used when Ts-Seen is absent. */
function deliveriesHandedAt(history: History, row: number): number {
  if (history.kinds[history.kind[row]!]!.v !== 'node') return 0;
  const { handed } = history.body(row);
  return typeof handed === 'number' ? handed : 0;
}

/** Returns the clock readings of each incarnation, in the order in which its program took them. */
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

/** Formats a delivered message as its receiver saw it. */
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
