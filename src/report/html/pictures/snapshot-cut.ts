import { oncePerHistory } from '../../../../checkers/base/once-per-history.js';
import type { Violation } from '../../../../checkers/base/verdict.js';
import type { ObservedSnapshot, SnapshotPart } from '../../../../checkers/snapshot-consistency/analysis.js';
import { readCollected } from '../../../../checkers/snapshot-consistency/collected.js';
import { readSnapshots } from '../../../../checkers/snapshot-consistency/read-snapshots.js';
import type { History } from '../../../history/history.js';
import { type ExactNumber, sumExact } from '../../../support/exact-numbers.js';
import { truncateText } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import {
  clipHtml,
  createRankScale,
  GLYPH_WIDTH,
  renderFigure,
  renderSvg,
  svgArrow,
  svgElement,
  svgPolyline,
} from './figure.js';

const MAX_SHOWN = { nodes: 6, transfers: 8, channels: 6 };
const LANE_HEIGHT = 62;

/** The rules about what a snapshot contains. A late marker is drawn too, if a transfer overtook it. */
const RULES_OF_THE_CUT = ['cut', 'state', 'channel', 'closing', 'total', 'first-marker', 'initiator'];

/** A transfer that was sent on one side of the cut and consumed on the other. */
interface Crossing {
  from: SnapshotPart;
  to: SnapshotPart;
  amount: ExactNumber;
  sent: number;
  consumed: number;
  /** Sent after the cut but consumed before it, which makes the cut inconsistent. */
  isBackward: boolean;
}

const snapshotsOf = oncePerHistory((history): ObservedSnapshot[] => {
  const { snapshots, transit } = history.header.spec;
  if (snapshots === undefined || transit === undefined || history.kindOf('relay', 'send') < 0) return [];
  const analysis = readSnapshots(history, snapshots, transit);
  readCollected(analysis);
  return analysis.snapshots;
});

/** Draws the line through the points at which the nodes recorded their state, and the transfers that cross it. */
export function renderSnapshotCutPicture(history: History, { rule, events }: Violation): string | undefined {
  if (!RULES_OF_THE_CUT.includes(rule) && rule !== 'marker') return undefined;
  const witness = new Set(events);
  const [snapshot, another] = snapshotsOf(history).filter(
    ({ parts, channelStates, collected }) =>
      parts.some(({ record }) => record !== undefined && witness.has(record.row)) ||
      channelStates.some(({ closed }) => witness.has(closed)) ||
      collected.some(({ row }) => witness.has(row)),
  );
  if (snapshot === undefined || another !== undefined) return undefined;
  const recorded = snapshot.parts.filter(({ record }) => record !== undefined);
  // Unless a node reports when it consumes a message, the message may be on either side of the cut.
  if (recorded.length < 2 || recorded.some(({ node }) => !node.isExact)) return undefined;
  const parts = keepCited(recorded, MAX_SHOWN.nodes, ({ record }) => witness.has(record!.row));
  const all = findCrossings(snapshot);
  if (rule === 'marker' && !all.some(({ isBackward, sent }) => isBackward && witness.has(sent))) return undefined;
  const crossings = keepCited(
    all.filter(({ from, to }) => parts.includes(from) && parts.includes(to)),
    MAX_SHOWN.transfers,
    ({ sent, isBackward }) => isBackward || witness.has(sent),
  );
  const caption = [
    'The dashed line joins the points at which the nodes recorded their balances.',
    all.length === 0 ? 'No transfer crosses it.' : 'Arrows are the transfers that cross it, with their amounts.',
    all.some(({ isBackward }) => isBackward) ? 'A red one was sent after the cut but consumed before it.' : '',
    crossings.length < all.length ? `Not shown: ${pluralize(all.length - crossings.length, 'transfer')}.` : '',
    parts.length < recorded.length ? `Not shown: ${pluralize(recorded.length - parts.length, 'node')}.` : '',
  ];
  const content = renderCut(parts, crossings) + renderChannels(snapshot, all, witness);
  return renderFigure('cut', `The cut of snapshot ${snapshot.name}`, content, caption.filter(Boolean).join(' '));
}

/** Keeps at most `max` items in their order, and prefers the cited ones. */
function keepCited<Item>(items: readonly Item[], max: number, isCited: (item: Item) => boolean): Item[] {
  const kept = new Set([...items.filter(isCited), ...items.filter((item) => !isCited(item))].slice(0, max));
  return items.filter((item) => kept.has(item));
}

function findCrossings({ channelStates }: ObservedSnapshot): Crossing[] {
  return channelStates.flatMap(({ from, to, channel }) =>
    channel.sent.flatMap((sent, index) => {
      if (from.record === undefined || to.record === undefined) return [];
      const consumed = channel.consumedAt[index]! < 0 ? Infinity : channel.consumedAt[index]!;
      const isBackward = sent > from.record.row;
      const crosses = isBackward === consumed <= to.record.row;
      return crosses ? [{ from, to, amount: channel.amounts[index]!, sent, consumed, isBackward }] : [];
    }),
  );
}

function formatRecord({ record }: SnapshotPart): string {
  return `records ${record!.balance}${isWrongRecord(record!) ? `, but had ${record!.expected}` : ''}`;
}

function isWrongRecord({ balance, expected }: { balance: ExactNumber; expected: ExactNumber }): boolean {
  return !Number.isNaN(expected) && balance !== expected;
}

function renderCut(parts: readonly SnapshotPart[], crossings: readonly Crossing[]): string {
  const moments = [
    ...parts.map(({ record }) => record!.row),
    ...crossings.flatMap(({ sent, consumed }) => [sent, consumed]),
  ];
  const alternative = [
    ...parts.map((part) => `${part.node.name} ${formatRecord(part)}`),
    ...crossings.map(
      ({ from, to, amount, isBackward }) =>
        `${amount} from ${from.node.name} to ${to.node.name} crosses the cut ${isBackward ? 'backwards' : 'forwards'}`,
    ),
  ];
  const y = (part: SnapshotPart) => 28 + parts.indexOf(part) * LANE_HEIGHT;
  const bottom = y(parts.at(-1)!) + 24;
  return renderSvg(alternative.join('; '), (width) => {
    const x = createRankScale(moments, 70, width - 30);
    const cut = parts.map((part) => [x(part.record!.row), y(part)] as const);
    const lines = [svgPolyline('cut', [[cut[0]![0], 0], ...cut, [cut.at(-1)![0], bottom]])];
    const labels: string[] = [];
    for (const { from, to, amount, sent, consumed, isBackward } of crossings) {
      const tone = isBackward ? 'bad' : 'good';
      // A transfer that is never consumed stops short of its receiver.
      const endY = consumed === Infinity ? y(to) + Math.sign(y(from) - y(to)) * 24 : y(to);
      lines.push(svgArrow(`message ${tone}`, [x(sent), y(from)], [x(consumed), endY]));
      const share = Math.min(0.5, 22 / Math.abs(endY - y(from)));
      const at = { x: x(sent) + (x(consumed) - x(sent)) * share, y: y(from) + (endY - y(from)) * share + 4 };
      const text = consumed === Infinity ? `${amount}, never consumed` : String(amount);
      labels.push(svgElement('text', { class: `name middle ${tone}`, ...at }, text));
    }
    for (const part of parts) {
      const cx = x(part.record!.row);
      const cy = y(part);
      const tone = isWrongRecord(part.record!) ? 'bad' : 'plain';
      // The label goes on the side that the cut does not come from, if there is room.
      const comesFrom = cut[parts.indexOf(part) - 1]?.[0] ?? cx;
      const room = formatRecord(part).length * GLYPH_WIDTH + 8;
      const isRight = cx + room > width || (comesFrom > cx && cx - room > 44);
      lines.unshift(svgElement('line', { class: 'grid', x1: 44, x2: width, y1: cy, y2: cy }));
      labels.push(
        svgElement('text', { class: 'name', x: 0, y: cy + 4 }, truncateText(part.node.name, 8)),
        svgElement('circle', { class: `point ${tone}`, cx, cy, r: 5 }),
        svgElement(
          'text',
          {
            class: isRight ? `${tone} end` : tone,
            x: cx + (isRight ? -8 : 8),
            y: part === parts.at(-1) ? cy + 17 : cy - 8,
          },
          formatRecord(part),
        ),
      );
    }
    const axis = svgElement('text', { class: 'faint end', x: width, y: bottom + 14 }, 'time (order of events) →');
    return { height: bottom + 20, marks: [...lines, ...labels, axis] };
  });
}

/** Compares what was in flight across the cut with what the receivers recorded. Empty channels are left out. */
function renderChannels(
  { channelStates }: ObservedSnapshot,
  crossings: readonly Crossing[],
  witness: ReadonlySet<number>,
): string {
  const channels = channelStates
    .filter(({ from, to, closed }) => from.record !== undefined && to.record !== undefined && closed >= 0)
    .map((channelState) => {
      const own = crossings.filter(
        ({ from, to, isBackward }) => from === channelState.from && to === channelState.to && !isBackward,
      );
      return { ...channelState, inFlight: sumExact(own.map(({ amount }) => amount)) };
    })
    .filter(({ inFlight, amount }) => inFlight !== 0 || amount !== 0);
  const rows = keepCited(channels, MAX_SHOWN.channels, ({ closed }) => witness.has(closed)).map(
    ({ from, to, inFlight, amount }) =>
      `<tr${inFlight === amount ? '' : ' class="pic-bad"'}><td>${clipHtml(`${from.node.name} → ${to.node.name}`, 70)}</td><td>${inFlight}</td><td>${amount}</td></tr>`,
  );
  return rows.length === 0
    ? ''
    : `<table><tr><th>Channel</th><th>In flight</th><th>Recorded</th></tr>${rows.join('')}</table>`;
}
