import type { AcceptLog, LogProgress } from './accept-log.js';
import type { LogCheckpoint, LogExecutor } from './executor.js';
import type { PaxosIo } from './io.js';

/** Who is further behind than this is sent a checkpoint, not one entry after the other. */
const MAX_CATCH_UP_LAG = 500;
/** Entries in a message. */
const MAX_ENTRIES_PER_MESSAGE = 100;
/** Characters in a message, of which some take two: a message has 1 MiB at most. */
const MAX_PART_LENGTH = 400_000;

/** A checkpoint on its way: too long for one message, perhaps. */
export interface CheckpointPart {
  /** Names it, together with its sender. */
  executed: number;
  part: number;
  of: number;
  text: string;
}

/** Brings nodes up to where this one is, and this one up to where others are. */
export interface CatchUp {
  /** Whether a node lacks nothing but what is still in the AcceptLog here, and not much of it. */
  canCatchUpFromLog(progress: LogProgress): boolean;
  /** Sends a node what it has missed: what is chosen beyond where it has come, or all at once what came of it. */
  sendMissing(to: string, progress: LogProgress): void;
  /** Takes in a part of a checkpoint; answers the checkpoint when that was the last one, if it tells anything new. */
  receivePart(src: string, part: CheckpointPart): LogCheckpoint | undefined;
}

/** `pause`: how long a node that was sent a checkpoint is given to take it in, in ms. */
export function createCatchUp(io: PaxosIo, log: AcceptLog, executor: LogExecutor, cooldownMs: number): CatchUp {
  const coolingDown = new Set<string>();
  let incoming = { name: '', texts: new Map<number, string>() };

  function sendCheckpoint(to: string): void {
    if (coolingDown.has(to)) return;
    coolingDown.add(to);
    io.after(cooldownMs, () => void coolingDown.delete(to));
    const checkpoint = executor.checkpoint();
    const text = JSON.stringify(checkpoint);
    const { executed } = checkpoint;
    const of = Math.ceil(text.length / MAX_PART_LENGTH);
    for (let part = 0; part < of; part++)
      io.send(to, {
        type: 'CHECKPOINT',
        executed,
        part,
        of,
        text: text.slice(part * MAX_PART_LENGTH, (part + 1) * MAX_PART_LENGTH),
      });
  }

  const canCatchUpFromLog = ({ executed }: LogProgress) =>
    executed >= log.trimmedTo && executed >= executor.progress().executed - MAX_CATCH_UP_LAG;

  return {
    canCatchUpFromLog,
    sendMissing(to, progress) {
      const { executed, open } = executor.progress();
      // Who has been given a checkpoint knows what came of decisions, and not the decisions.
      const isDecisionDiscarded = (number: number) =>
        number <= executed && !open.includes(number) && !log.isChosen(number, 'decision');
      if (!canCatchUpFromLog(progress) || progress.open.some(isDecisionDiscarded)) return sendCheckpoint(to);
      const chosen = log.acceptedAfter(progress).filter(({ number, phase }) => log.isChosen(number, phase));
      if (chosen.length > 0) io.send(to, { type: 'CATCH-UP', chosen: chosen.slice(0, MAX_ENTRIES_PER_MESSAGE) });
    },
    receivePart(src, { executed, part, of, text }) {
      const name = `${src} ${executed} ${of}`;
      if (incoming.name !== name) incoming = { name, texts: new Map() };
      incoming.texts.set(part, text);
      if (incoming.texts.size < of) return undefined;
      const json = Array.from({ length: of }, (_, i) => incoming.texts.get(i)!).join('');
      incoming = { name: '', texts: new Map() };
      const checkpoint = JSON.parse(json) as LogCheckpoint;
      return isAhead(checkpoint, executor.progress()) ? checkpoint : undefined;
    },
  };
}

/** It must not take back what has been carried out here: who sent it may still wait for a decision that is known here. */
function isAhead({ executed, open }: LogCheckpoint, progress: LogProgress): boolean {
  if (open.some(([number]) => number <= progress.executed && !progress.open.includes(number))) return false;
  return executed > progress.executed || (executed === progress.executed && open.length < progress.open.length);
}
