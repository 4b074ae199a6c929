import { parseExactJson } from '../../../history/json/exact-json.js';
import type { DescribableHistory } from '../../describe-event.js';
import {
  EVENT_SEPARATOR,
  EVENTS_PER_BLOCK,
  PACKED_COLUMNS,
  type PackedMetadata,
  REASON_SEPARATOR,
} from '../packed-format.js';

/**
 * A decoded history. Columns are indexed by position on the page; `row` maps a position to the index in the full
 * history.
 */
export interface UnpackedHistory extends DescribableHistory, PackedMetadata {
  readonly row: Int32Array;
  readonly kind: Int32Array;
  readonly ref: Int32Array;
  readonly time: Float64Array;
  /** For a delivery, the position of the event that consumes it. Otherwise -1. */
  readonly consumedAt: Int32Array;
  /** Returns the place in the full history that `findReceipt` gives for a delivery. For any other event, its own. */
  receiptOf(position: number): number;
  /** A number shared by the events of one transaction, or -1. */
  readonly tx: Int32Array;
  /** The sum of all balances is `total[i]` from position `at[i]` on. */
  readonly money: { at: Int32Array; total: Float64Array };
  /** Decodes the block that contains an event. `body` and `why` return empty values until then. */
  load(position: number): Promise<void>;
}

/** An older browser shows large numbers rounded. */
const parseBody = 'rawJSON' in JSON ? parseExactJson : JSON.parse;

export async function unpackHistory(root: Document): Promise<UnpackedHistory> {
  const blocks = (name: string) => [...root.querySelectorAll(`script[data-name=${name}]`)];
  const [contents, time, moneyAt, money, ...columns] = await Promise.all(
    ['contents', 'time', 'money-at', 'money', ...PACKED_COLUMNS].map((name) => decompress(blocks(name)[0]!)),
  );
  const column = Object.fromEntries(PACKED_COLUMNS.map((name, i) => [name, new Int32Array(columns[i]!)]));
  const { row, ref, consumedAt, receipt, ...others } = column as Record<(typeof PACKED_COLUMNS)[number], Int32Array>;
  const bodyBlocks = blocks('bodies');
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
    consumedAt: consumedAt.map((distance, position) => (distance === 0 ? -1 : position + distance)),
    receiptOf: (position) => (receipt[position]! < 0 ? Infinity : row[position]! + receipt[position]! / 2),
    body: (position) => parseBody(bodyAndReason(position)[0] || '{}') as Record<string, unknown>,
    why: (position) => JSON.parse(bodyAndReason(position)[1] ?? '""') as string,
    async load(position) {
      const block = Math.floor(position / EVENTS_PER_BLOCK);
      if (loadedBlocks.has(block) || bodyBlocks[block] === undefined) return;
      if (loadedBlocks.size >= MAX_LOADED_BLOCKS) loadedBlocks.clear();
      loadedBlocks.set(block, new TextDecoder().decode(await decompress(bodyBlocks[block])).split(EVENT_SEPARATOR));
    },
  };
}

/** Limits the cache of decoded blocks, so that a long search does not exhaust memory. */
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
