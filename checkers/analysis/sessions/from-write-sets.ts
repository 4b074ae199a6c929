import type { History } from '../../../src/history/history.js';
import {
  parseIntegerAt,
  parseValueAt,
  skipJsonSpace,
  skipJsonString,
} from '../../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../../src/history/json/interner.js';
import { createCountReader } from '../count-reader.js';
import {
  addExtraWrites,
  isSequenceNumber,
  type ObservedWriteSet,
  packWriteId,
  withExtraWrite,
  writeStreamsOf,
} from '../write-set.js';
import type { AcknowledgedWrite, ResultDecoder, SessionReadState, SessionStep, WriteId } from './log.js';

/**
 * Results tell the set of writes that they reflect: see WriteSetSpec. A state tells of the writes of every node. Read off
 * the bytes of the results, for they are many.
 */
export function createWriteSetDecoder(history: History, streams: string[]): ResultDecoder {
  streams.push(...history.header.nodes);
  const nodes = [...streams.keys()];
  const seen = createCountReader(streams);
  const names = createNameInterner();

  /** The name of a write, `[by, seq]`. */
  function writeAt(bytes: Uint8Array, offset: number, writer: SessionStep): AcknowledgedWrite[] {
    const by = offset < 0 ? offset : skipJsonSpace(bytes, offset + 1);
    const name = by < 0 ? -1 : names.at(bytes, by);
    const stream = streams.indexOf(names.list[name]);
    const seq =
      stream < 0 ? 0 : parseIntegerAt(bytes, skipJsonSpace(bytes, skipJsonSpace(bytes, skipJsonString(bytes, by)) + 1));
    return isSequenceNumber(seq) && seq > 0 ? [{ stream, seq, writer, index: -1 }] : [];
  }

  return (step, { offsets: places, bytes: bytesOf }) => {
    const { outcome } = step;
    // Not destructured, nor spread below: this runs for every result.
    const written = places[1];
    const from = places[2];
    const also = places[3];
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

/** Writes after its own that a result may tell, so that the state before it is known; sound nodes tell few. */
const MAX_LATER_WRITES = 1000;

/** The state right after a write, without it, is the one that it was applied to. */
function removeWrite(set: ObservedWriteSet, { stream, seq }: WriteId): void {
  const after = set.upTo[stream];
  if (seq <= after && after - seq <= MAX_LATER_WRITES) {
    for (let other = seq + 1; other <= after; other++) set.extra = withExtraWrite(set.extra, stream, other);
    set.upTo[stream] = seq - 1;
  } else set.extra = set.extra?.filter((id) => id !== packWriteId(stream, seq));
}
