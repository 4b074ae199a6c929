import { integerAt, skipSpace, skipString, valueAt } from '../../src/history/body-scan.js';
import { createByteNames } from '../../src/history/byte-names.js';
import type { History } from '../../src/history/history.js';
import { createCountReader } from '../evidence/counts.js';
import { addSingles, isNumber, singleOf, streamsOf, type ToldSet, withSingle } from '../evidence/told-set.js';
import type { Made, State, Step, Teller, Write } from './log.js';

/**
 * Results tell the set of writes that they reflect: see WriteSetSpec. A state tells of the writes of every node. Read off
 * the bytes of the results, for they are many.
 */
export function tellWriteSets(history: History, streams: string[]): Teller {
  streams.push(...history.header.nodes);
  const nodes = [...streams.keys()];
  const seen = createCountReader(streams);
  const names = createByteNames();

  /** The name of a write, `[by, seq]`. */
  function writeAt(bytes: Uint8Array, place: number, maker: Step): Made[] {
    const by = place < 0 ? place : skipSpace(bytes, place + 1);
    const name = by < 0 ? -1 : names.at(bytes, by);
    const stream = streams.indexOf(names.list[name]);
    const seq = stream < 0 ? 0 : integerAt(bytes, skipSpace(bytes, skipSpace(bytes, skipString(bytes, by)) + 1));
    return isNumber(seq) && seq > 0 ? [{ stream, seq, maker, place: -1 }] : [];
  }

  return (step, { places, bytes: bytesOf }) => {
    const { does } = step;
    // Not destructured, nor spread below: this runs for every result.
    const written = places[1];
    const from = places[2];
    const also = places[3];
    const bytes = bytesOf();
    const writes = does === 'applied' ? writeAt(bytes, written, step) : [];
    if (from < 0 && writes.length > 0) return { state: 'silent', writes };
    const isTold = from >= 0 && (does !== 'applied' || writes.length > 0) && seen.read(bytes, from);
    const set: ToldSet & State = { streams: nodes, upTo: seen.counts.slice(), beyond: undefined };
    if (!isTold || (also >= 0 && !addSingles(set, valueAt(bytes, also), streamsOf(history))))
      return { state: 'unclear', writes };
    if (writes.length > 0) takeOut(set, writes[0]);
    return { state: set, writes };
  };
}

/** Writes after its own that a result may tell, so that the state before it is known; sound nodes tell few. */
const MOST_AFTER = 1000;

/** The state right after a write, without it, is the one that it was applied to. */
function takeOut(set: ToldSet, { stream, seq }: Write): void {
  const after = set.upTo[stream];
  if (seq <= after && after - seq <= MOST_AFTER) {
    for (let other = seq + 1; other <= after; other++) set.beyond = withSingle(set.beyond, stream, other);
    set.upTo[stream] = seq - 1;
  } else set.beyond = set.beyond?.filter((single) => single !== singleOf(stream, seq));
}
