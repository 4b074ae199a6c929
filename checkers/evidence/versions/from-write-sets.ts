import type { History } from '../../../src/history/history.js';
import {
  parseIntegerAt,
  parseValueAt,
  skipJsonSpace,
  skipJsonString,
} from '../../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../../src/history/json/interner.js';
import { createCountReader } from '../events/count-reader.js';
import type { AcknowledgedWrite, ResultDecoder, SessionReadState, SessionStep, WriteId } from './steps.js';
import {
  addExtraWrites,
  isSequenceNumber,
  type ObservedWriteSet,
  packWriteId,
  withExtraWrite,
  writeStreamsOf,
} from './write-set.js';

/**
 * Decodes results that list the writes they reflect (see `WriteSetSpec`). Each state covers the streams of all nodes.
 * Scans the bytes without parsing, because there are many results.
 */
export function createWriteSetDecoder(history: History, streams: string[]): ResultDecoder {
  streams.push(...history.header.nodes);
  const nodes = [...streams.keys()];
  const seen = createCountReader(streams);
  const names = createNameInterner();

  /** Reads a write id, `[by, seq]`. Returns an empty list if it is missing or invalid. */
  function writeAt(bytes: Uint8Array, offset: number, writer: SessionStep): AcknowledgedWrite[] {
    const by = offset < 0 ? offset : skipJsonSpace(bytes, offset + 1);
    const name = by < 0 ? -1 : names.at(bytes, by);
    const stream = streams.indexOf(names.list[name]);
    const seq =
      stream < 0 ? 0 : parseIntegerAt(bytes, skipJsonSpace(bytes, skipJsonSpace(bytes, skipJsonString(bytes, by)) + 1));
    return isSequenceNumber(seq) && seq > 0 ? [{ stream, seq, writer, index: -1 }] : [];
  }

  return (step, { offsets, bytes: bytesOf }) => {
    const { outcome } = step;
    // This runs for every result, so it avoids array destructuring and spreads.
    const written = offsets[1];
    const from = offsets[2];
    const also = offsets[3];
    const bytes = bytesOf();
    const writes = outcome === 'applied' ? writeAt(bytes, written, step) : [];
    if (from < 0 && writes.length > 0) return { state: 'silent', writes };
    const hasWriteSet = from >= 0 && (outcome !== 'applied' || writes.length > 0) && seen.read(bytes, from);
    const set: ObservedWriteSet & SessionReadState = { streams: nodes, upTo: seen.counts.slice(), extra: undefined };
    if (!hasWriteSet || (also >= 0 && !addExtraWrites(set, parseValueAt(bytes, also), writeStreamsOf(history))))
      return { state: 'unclear', writes };
    if (writes.length > 0) removeWrite(set, writes[0]);
    return { state: set, writes };
  };
}

/** How many later writes of the same stream a write's result may list and still be decoded. Correct nodes list few. */
const MAX_LATER_WRITES = 1000;

/** Removes a write from the set in its own result, which gives the state that it was applied to. */
function removeWrite(set: ObservedWriteSet, { stream, seq }: WriteId): void {
  const after = set.upTo[stream];
  if (seq <= after && after - seq <= MAX_LATER_WRITES) {
    for (let other = seq + 1; other <= after; other++) set.extra = withExtraWrite(set.extra, stream, other);
    set.upTo[stream] = seq - 1;
  } else set.extra = set.extra?.filter((id) => id !== packWriteId(stream, seq));
}
