import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { stringifyExactJson } from '../../../support/exact-numbers.js';
import { createPlaceholderWriter } from '../../../support/secrets/secret-placeholders.js';
import type { CreateRecorder, Recorder } from '../../recorder.js';
import { BYTES_PER_CHECKPOINT, EVENTS_PER_CHECKPOINT, formatCheckpointPrefix, formatCrcSuffix } from '../checkpoint.js';
import { createEventLineWriter } from './line-writer.js';

/** The recorder flushes to the sink once this many bytes are buffered. */
const FLUSH_THRESHOLD_BYTES = 2 ** 20;

/**
 * Creates a recorder that writes JSON Lines: the header, one line per event, a checkpoint at least every 1,000 events,
 * and a seal. The same header, events and times always produce the same bytes, except that a known secret becomes a placeholder.
 *
 * `now` returns nanoseconds since the start of the run. If it goes backward, the event gets the previous event's time.
 *
 * `record` throws on a bug in the caller: RangeError if an event cannot be written (a fractional counter, a multi-line
 * body), and Error after `seal`. Bad values from nodes never throw: a claim that is not a safe integer is omitted, and
 * an impossible `seen` or `claimedSeq` is written as 2^31 - 1.
 */
export const createRecorder: CreateRecorder = (header, sink, now) => {
  const lines = createEventLineWriter();
  // The scenario may have a command with a secret. The rest of the header names checks, settings and fields.
  const placeholders = createPlaceholderWriter(JSON.stringify({ ...header, scenario: null }));
  const sha = createHash('sha256');
  let time = 0;
  let crc = 0;
  let blockEvents = 0;
  let blockBytes = 0;
  let checkpoints = 0;
  let sealed = false;

  /** Writes the buffered part of the current block to the sink. */
  function flush(): void {
    if (lines.size() === 0) return;
    const chunk = placeholders.maskJson(lines.written());
    crc = crc32(chunk, crc);
    sha.update(chunk);
    sink.write(chunk);
    blockBytes += lines.size();
    lines.clear();
  }

  function writeCheckpoint(settled?: boolean): void {
    flush();
    const sha256 = sha.copy().digest('hex');
    lines.text(formatCheckpointPrefix({ number: ++checkpoints, events: recorder.count, sha256, settled }));
    lines.text(formatCrcSuffix(crc32(lines.written(), crc)));
    sha.update(lines.written());
    sink.write(lines.written());
    lines.clear();
    crc = 0;
    blockEvents = 0;
    blockBytes = 0;
  }

  lines.text(`${stringifyExactJson(header)}\n`);

  const recorder: Mutable<Recorder> = {
    count: 0,
    record(event) {
      if (sealed) throw new Error('cannot record an event: the history is sealed');
      const t = Math.floor(now());
      if (t > time) time = t;
      lines.event(recorder.count, time, event);
      const row = recorder.count++;
      if (++blockEvents === EVENTS_PER_CHECKPOINT || blockBytes + lines.size() >= BYTES_PER_CHECKPOINT)
        writeCheckpoint();
      else if (lines.size() >= FLUSH_THRESHOLD_BYTES) flush();
      return row;
    },
    flush,
    seal({ settled }) {
      if (sealed) throw new Error('the history is already sealed');
      sealed = true;
      writeCheckpoint(settled);
      sink.close();
    },
  };
  return recorder;
};

/** Removes `readonly`, so that the recorder can update its own `count`. */
type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };
