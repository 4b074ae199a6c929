import type { AcceptLog, LogProgress } from './accept-log.js';
import type { LogCheckpoint } from './checkpoint.js';
import type { LogExecutor } from './executor.js';
import type { PaxosIo } from './io.js';

/** A node that lags by more slots than this receives a checkpoint instead of individual entries. */
const MAX_CATCH_UP_LAG = 500;
const MAX_ENTRIES_PER_MESSAGE = 100;
/** A node also receives a checkpoint if the entries that it lacks have more characters than this. */
const MAX_CATCH_UP_LENGTH = 300_000;
/** Characters per checkpoint part. A character may take two bytes once escaped, and a message is limited to 1 MiB. */
const MAX_PART_LENGTH = 400_000;

/** One CHECKPOINT message. A checkpoint may be too long for a single message. */
export interface CheckpointPart {
  /** Identifies the checkpoint, together with the sender. */
  executed: number;
  part: number;
  of: number;
  text: string;
}

/** Brings lagging nodes up to date, and receives checkpoints when this node lags. */
export interface CatchUp {
  /** Whether a node is only slightly behind, and this node's log still holds everything that it lacks. */
  canCatchUpFromLog(progress: LogProgress): boolean;
  /** Sends a node what it has missed: the chosen proposals beyond its progress, or else a checkpoint. */
  sendMissing(to: string, progress: LogProgress): void;
  /** Buffers a part. Returns the checkpoint once it is complete, if it is ahead of this node. */
  receivePart(src: string, part: CheckpointPart): LogCheckpoint | undefined;
}

/** `cooldownMs` is the minimum time between two checkpoints sent to one node, which needs time to install each. */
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

  function canCatchUpFromLog({ executed }: LogProgress): boolean {
    const last = executor.progress().executed;
    if (executed < log.trimmedTo || executed < last - MAX_CATCH_UP_LAG) return false;
    // The entries of a migration are large, and those that a node lacks must fit into one ACK or CATCH-UP.
    let length = 0;
    for (let number = executed + 1; number <= last && length <= MAX_CATCH_UP_LENGTH; number++)
      length += JSON.stringify(log.find(number, 'entry')?.value ?? null).length;
    return length <= MAX_CATCH_UP_LENGTH;
  }

  return {
    canCatchUpFromLog,
    sendMissing(to, progress) {
      const { executed, open } = executor.progress();
      // A node that installed a checkpoint has the effects of earlier decisions, but not the decisions themselves.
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

/** Whether a checkpoint advances this node without undoing anything. Its sender may lack a decision executed here. */
function isAhead({ executed, open }: LogCheckpoint, progress: LogProgress): boolean {
  if (open.some(([number]) => number <= progress.executed && !progress.open.includes(number))) return false;
  return executed > progress.executed || (executed === progress.executed && open.length < progress.open.length);
}
