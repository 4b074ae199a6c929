import type { OrderDetails, OrderedOperation } from '../../../../checkers/base/violation-details.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { clipHtml, renderFigure } from './figure.js';
import { formatPlace, type PictureInterval, renderIntervals } from './intervals.js';

/** Draws operations as intervals and, if it is known, the longest linearizable prefix with its states. */
export function renderLinearizationPicture({ subject, operations, prefix }: OrderDetails): string {
  const ordered = operations.filter(({ position }) => position !== undefined).sort((a, b) => a.position! - b.position!);
  const points = placePoints(ordered);
  const intervals = operations.map((operation): PictureInterval => {
    const { client, text, invoke, end, isStuck } = operation;
    const point = points.get(operation);
    const tone = isStuck ? 'bad' : point ? 'good' : 'plain';
    return { lane: client, label: isStuck ? `✗ ${text}` : text, start: invoke, end, tone, ...(point && { point }) };
  });
  const stuck = operations.find(({ isStuck }) => isStuck);
  const title = `Operations on ${subject}`;
  const open = operations.some(({ end }) => end === undefined) ? ' A dashed bar has an unknown outcome.' : '';
  const bars = `Each bar runs from a request to its response.${open}`;
  if (prefix === undefined || stuck === undefined)
    return renderFigure('order', title, renderIntervals(intervals), `${bars} Only operations of the proof are shown.`);
  return renderFigure(
    'order',
    title,
    renderIntervals(intervals, [stuck.invoke, stuck.end]) + renderStates(ordered, stuck, prefix.initialState),
    `${bars} The letters give one valid order of the longest linearizable prefix (${pluralize(prefix.length, 'operation')}). No valid order can include the operation marked ✗.`,
  );
}

/** Each operation takes effect just after the latest invocation up to it in the order, which is within its call. */
function placePoints(ordered: readonly OrderedOperation[]) {
  let latest = 0;
  return new Map(
    ordered.map((operation, index) => {
      latest = Math.max(latest, operation.invoke);
      return [operation, { at: latest + (index + 1) / (ordered.length + 1), place: index }];
    }),
  );
}

function renderStates(ordered: readonly OrderedOperation[], stuck: OrderedOperation, initialState: string): string {
  const describe = ({ client, text }: OrderedOperation) => clipHtml(`${client} ${text}`, 120);
  const rows = ordered.flatMap((operation, index) => {
    const skipped = operation.position! - (ordered[index - 1]?.position ?? 0) - 1;
    return [
      skipped === 0
        ? ''
        : `<tr class="pic-gap"><td>⋮</td><td colspan="2">${pluralize(skipped, 'other operation')}</td></tr>`,
      `<tr><td>${formatPlace(index)}</td><td>${describe(operation)}</td><td>${clipHtml(operation.state ?? '', 120)}</td></tr>`,
    ];
  });
  return [
    '<table><tr><th></th><th>Operation</th><th>State after it</th></tr>',
    `<tr class="pic-gap"><td></td><td>at the start</td><td>${clipHtml(initialState, 120)}</td></tr>`,
    ...rows,
    `<tr class="pic-bad"><td>✗</td><td>${describe(stuck)}</td><td>fits nowhere</td></tr></table>`,
  ].join('');
}
