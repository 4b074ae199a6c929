import type { CycleDetails, CycleTransaction } from '../../../../checkers/base/violation-details.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { clipHtml, renderFigure } from './figure.js';

const EDGE_NAMES: Record<CycleTransaction['edge']['type'], string> = {
  ww: 'write-write',
  wr: 'write-read',
  rw: 'read-write (anti-dependency)',
  so: 'session order',
  rt: 'real-time order',
};

/** Draws the transactions from top to bottom. The last edge leads back up to the first one. */
export function renderCyclePicture({ length, transactions }: CycleDetails): string {
  const items = transactions.map((transaction, index) => {
    const isLast = index === transactions.length - 1;
    const number = isLast ? length : index + 1;
    const omitted = isLast ? length - transactions.length : 0;
    const gap = omitted === 0 ? '' : `<p class="pic-gap">${pluralize(omitted, 'more transaction')}</p>`;
    return `<li>${gap}${renderTransaction(transaction, number)}${renderEdge(transaction, number, (number % length) + 1)}</li>`;
  });
  return renderFigure(
    'cycle',
    `Dependency cycle of ${pluralize(length, 'transaction')}`,
    `<ol>${items.join('')}</ol>`,
    'An arrow means "must come before". The arrows lead back to T1, so no order satisfies them all. The highlighted reads and writes cause the arrows.',
  );
}

function renderTransaction({ name, event, operations, omittedOperations }: CycleTransaction, number: number): string {
  const chips = operations.map(({ text, inCycle }) =>
    inCycle ? `<mark>${clipHtml(text, 80)}</mark>` : `<span>${clipHtml(text, 80)}</span>`,
  );
  if (omittedOperations > 0) chips.push(`<small>and ${omittedOperations} more</small>`);
  return `<div class="pic-transaction"><p><b>T${number}</b> ${clipHtml(name, 60)} <small>#${event}</small></p><p>${chips.join(' ')}</p></div>`;
}

function renderEdge({ edge: { type, key, numberedReason } }: CycleTransaction, from: number, to: number): string {
  const onKey = key === undefined ? '' : ` on key ${clipHtml(key, 40)}`;
  return `<p class="pic-edge"><b>T${from} → T${to}: ${EDGE_NAMES[type]}${onKey}</b><br>${clipHtml(numberedReason, 300)}</p>`;
}
