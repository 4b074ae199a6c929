import type { DescribableHistory } from '../../terminal/event-line.js';
import {
  EVENT_SEPARATOR,
  EVENTS_PER_BLOCK,
  PACKED_COLUMNS,
  type PackedMetadata,
  REASON_SEPARATOR,
} from '../packed-format.js';

/** A packed history, opened: what the page draws and tells. A place is an event's number on the page, `row` that in its history. */
export interface UnpackedHistory extends DescribableHistory, PackedMetadata {
  readonly row: Int32Array;
  readonly kind: Int32Array;
  readonly time: Float64Array;
  /** Of a delivery: the place of the event by which it had been read; else -1. */
  readonly taken: Int32Array;
  /** Equal for events of one transaction; -1: none. */
  readonly tx: Int32Array;
  /** What all accounts hold together, from a place on. */
  readonly money: { at: Int32Array; total: Float64Array };
  /** Unpacks what the events of a block say. `body` and `why` know nothing before. */
  load(position: number): Promise<void>;
}

export async function unpackHistory(root: Document): Promise<UnpackedHistory> {
  const blocks = (name: string) => [...root.querySelectorAll(`script[data-name=${name}]`)];
  const [contents, time, moneyAt, money, ...columns] = await Promise.all(
    ['contents', 'time', 'money-at', 'money', ...PACKED_COLUMNS].map((name) => decompress(blocks(name)[0]!)),
  );
  const column = Object.fromEntries(PACKED_COLUMNS.map((name, i) => [name, new Int32Array(columns[i]!)]));
  const { row, ref, taken, ...others } = column as Record<(typeof PACKED_COLUMNS)[number], Int32Array>;
  const bodyBlocks = blocks('words');
  const loadedBlocks = new Map<number, string[]>();
  const bodyAndReason = (position: number) =>
    loadedBlocks.get(Math.floor(position / EVENTS_PER_BLOCK))?.[position % EVENTS_PER_BLOCK]?.split(REASON_SEPARATOR) ??
    [];
  return {
    ...(JSON.parse(new TextDecoder().decode(contents)) as PackedMetadata),
    ...others,
    row: prefixSums(row),
    money: { at: new Int32Array(moneyAt!), total: new Float64Array(money!) },
    time: prefixSums(new Float64Array(time!)),
    ref: ref.map((distance, position) => (distance === 0 ? -1 : position - distance)),
    taken: taken.map((distance, position) => (distance === 0 ? -1 : position + distance)),
    body: (position) => JSON.parse(bodyAndReason(position)[0] || '{}') as Record<string, unknown>,
    why: (position) => JSON.parse(bodyAndReason(position)[1] ?? '""') as string,
    async load(position) {
      const block = Math.floor(position / EVENTS_PER_BLOCK);
      if (loadedBlocks.has(block) || bodyBlocks[block] === undefined) return;
      if (loadedBlocks.size >= MAX_LOADED_BLOCKS) loadedBlocks.clear();
      loadedBlocks.set(block, new TextDecoder().decode(await decompress(bodyBlocks[block])).split(EVENT_SEPARATOR));
    },
  };
}

/** Blocks that stay unpacked: a long search must not fill the memory. */
const MAX_LOADED_BLOCKS = 64;

async function decompress(block: Element): Promise<ArrayBuffer> {
  const binary = atob(block.textContent ?? '');
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

function prefixSums<T extends Int32Array | Float64Array>(deltas: T): T {
  for (let i = 1; i < deltas.length; i++) deltas[i]! += deltas[i - 1]!;
  return deltas;
}
