import { escapeRegExp } from '../../../support/patterns/escape-regexp.js';
import { formatThousands } from '../../../support/text/pluralize.js';
import { eventActor } from '../../describe-event.js';
import { labelEvent } from '../../explanation/event-label.js';
import { describeListedEvent, loadWithCause } from './details.js';
import { byId } from './dom.js';
import type { TimelineState } from './state.js';
import type { UnpackedHistory } from './unpack.js';

export interface EventSearch {
  /** Whether an event matches. Without a search, or with one that has found nothing, all do. */
  isMatch(position: number): boolean;
  /** Shows which of the matches is selected. */
  showStatus(): void;
}

const EVENTS_PER_PROGRESS = 20_000;

/** Sets up the search field. `onChange` is called when the matches change, and `open` to select one. */
export function createSearch(
  state: TimelineState,
  onChange: () => void,
  open: (position: number) => void,
): EventSearch {
  const { history } = state;
  const input = byId<HTMLInputElement>('text');
  const status = byId('found');
  /** The text of the latest search. It has no `matches` until it ends. */
  let query = '';
  let matches: Set<number> | undefined;

  /** The participant and type filters apply too. */
  const listShown = () => [...(matches ?? [])].filter((position) => state.isShown(position));

  function showStatus(): void {
    if (matches === undefined) return;
    const shown = listShown();
    const place = shown.includes(state.selected) ? `${formatThousands(shown.indexOf(state.selected) + 1)} of ` : '';
    status.textContent = shown.length === 0 ? 'no matching event' : `${place}${formatThousands(shown.length)} found`;
  }

  /** Returns undefined if another search has begun. */
  async function findMatches(text: string): Promise<Set<number> | undefined> {
    const found = new Set<number>();
    if (/^#\d+$/.test(text)) {
      const position = history.row.indexOf(Number(text.slice(1)));
      return position < 0 ? found : found.add(position);
    }
    const pattern = compileQuery(text);
    const faults = new Set(history.faults.flatMap(({ label, from }) => (pattern.test(label) ? from : [])));
    for (let position = 0; position < history.length; position++) {
      if (position % EVENTS_PER_PROGRESS === 0)
        status.textContent = `searching: ${Math.floor((100 * position) / history.length)}%`;
      await loadWithCause(history, position);
      if (query !== text) return undefined;
      if (faults.has(position) || pattern.test(searchTextOf(history, position))) found.add(position);
    }
    return found;
  }

  /** Selects the next or the previous match, and wraps around. */
  async function step(direction: 1 | -1): Promise<void> {
    const text = input.value.trim();
    if (text !== query) {
      [query, matches] = [text, undefined];
      const found = await findMatches(text);
      if (found === undefined) return;
      matches = found;
      onChange();
    }
    const shown = listShown();
    const next =
      direction > 0
        ? (shown.find((position) => position > state.selected) ?? shown[0])
        : (shown.findLast((position) => position < state.selected) ?? shown.at(-1));
    if (next !== undefined) open(next);
    showStatus();
  }

  input.addEventListener('input', () => {
    if (query === '') return;
    [query, matches] = ['', undefined];
    status.textContent = '';
    onChange();
  });
  input.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== 'Escape') return;
    // Escape would also clear the field, but the arrow keys should go on through the matches.
    event.preventDefault();
    if (event.key === 'Enter') void step(event.shiftKey ? -1 : 1);
  });
  byId('search').addEventListener('submit', (event) => event.preventDefault());
  byId('find-previous').addEventListener('click', () => void step(-1));
  byId('find-next').addEventListener('click', () => void step(1));
  return { isMatch: (position) => !matches?.size || matches.has(position), showStatus };
}

/** A number must match whole, so that `c3-1` does not find `c3-10`. Case and the width of spaces do not matter. */
function compileQuery(text: string): RegExp {
  const literal = escapeRegExp(text).replace(/\s+/g, '\\s+');
  return new RegExp(`${/^\d/.test(text) ? '(?<!\\d)' : ''}${literal}${/\d$/.test(text) ? '(?!\\d)' : ''}`, 'i');
}

/** A reply, a delivery or a completion need not repeat what it is about, so the body of its cause counts too. */
function searchTextOf(history: UnpackedHistory, position: number): string {
  const cause = history.ref[position]!;
  const bodies = [position, ...(cause < 0 ? [] : [cause])].map((one) => JSON.stringify(history.body(one)));
  const label = `${eventActor(history, position)} ${labelEvent(history, position)}`;
  return [describeListedEvent(history, position), label, ...bodies].join('\0');
}
