import { formatThousands } from '../../../support/pluralize.js';
import { formatTimestamp } from '../../format.js';
import type { PlacedLog } from '../packed-format.js';
import type { UnpackedHistory } from './unpack.js';

/** Sets up the pane beside the event list. Returns a function that shows the log at the event with a given position. */
export function createLogPane({ logs, process, ref, time, isSimulated }: UnpackedHistory): (position: number) => void {
  if (logs.length === 0) return () => {};
  const files = document.getElementById('log-file') as HTMLSelectElement;
  const list = document.getElementById('log-lines')!;
  const hasLog = new Set(logs.map((log) => log.process).filter((index) => index >= 0));
  let shown: PlacedLog | undefined;
  let selected = 0;

  function render(): void {
    const log = logs[files.selectedIndex]!;
    if (log !== shown) {
      list.replaceChildren(...log.lines.map(renderLine));
      document.getElementById('log-note')!.textContent =
        `${describeLog(log, isSimulated)} What looks like a secret is masked with *.`;
      shown = log;
    }
    const items = [...list.children] as HTMLElement[];
    // A page with logs has every event, so an index is also a position.
    for (const [i, { at, time: printed = 0 }] of log.lines.entries()) {
      if (at !== undefined)
        items[i]!.className = time[at] === time[selected] ? 'current' : printed > time[selected]! ? 'later' : '';
    }
    const nearest = items.find(({ className }) => className !== '') ?? items.at(-1)!;
    list.scrollTop = nearest.offsetTop - list.clientHeight / 2;
  }

  /** Returns the event's own process if it has a log, and otherwise the last one with a log that it heard from. */
  function findAuthor(position: number): number | undefined {
    if (hasLog.has(process[position]!)) return process[position];
    for (let i = position; i >= 0; i--) {
      if (process[i] === process[position] && hasLog.has(process[ref[i]!] ?? -1)) return process[ref[i]!];
    }
    return undefined;
  }

  files.append(...logs.map(({ file }) => new Option(file)));
  files.addEventListener('change', render);
  document.getElementById('log-pane')!.hidden = false;
  return (position) => {
    selected = position;
    const author = findAuthor(position);
    if (author !== undefined && logs[files.selectedIndex]!.process !== author)
      files.selectedIndex = logs.findIndex((log) => log.process === author);
    render();
  };
}

function renderLine({ text, time, at }: PlacedLog['lines'][number]): HTMLElement {
  const item = document.createElement('li');
  if (time !== undefined) {
    const anchor = item.appendChild(document.createElement('a'));
    anchor.textContent = formatTimestamp(time);
    anchor.href = `#e${at}`;
  }
  item.append(time === undefined ? text : ` ${text}`);
  return item;
}

function describeLog({ lines, firstLine, lineCount }: PlacedLog, isSimulated: boolean): string {
  const [first, last, count] = [firstLine, firstLine + lines.length - 1, lineCount].map(formatThousands);
  const range = lines.length < lineCount ? `Lines ${first} to ${last} of ${count}. ` : '';
  if (lines.every(({ at }) => at === undefined))
    return `${range}These lines have no times, so they are not matched with events.`;
  const caveat = isSimulated ? '' : 'A line has the time at which it arrived, so buffered output is late. ';
  return `${range}${caveat}Click a time to select the node's last event up to then.`;
}
