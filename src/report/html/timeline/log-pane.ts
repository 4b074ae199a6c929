import { formatThousands } from '../../../support/text/pluralize.js';
import { formatTimestamp } from '../../format.js';
import type { PlacedLog } from '../packed-format.js';
import type { UnpackedHistory } from './unpack.js';

/** Sets up the pane beside the event list. Returns a function that shows the log at the event with a given position, or at a time near it. */
export function createLogPane({
  logs: own,
  process,
  ref,
  time,
  isSimulated,
  traffic,
}: UnpackedHistory): (position: number, moment?: number) => void {
  if (own.length === 0) return () => {};
  const merged = mergeLogs(own);
  const logs = merged === undefined ? own : [...own, merged];
  const files = document.getElementById('log-file') as HTMLSelectElement;
  const list = document.getElementById('log-lines')!;
  const hasLog = new Set(logs.map((log) => log.process).filter((index) => index >= 0));
  let shown: PlacedLog | undefined;
  let selected = 0;
  let now = 0;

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
    for (const [i, { at, time: printed }] of log.lines.entries()) {
      const isCurrent = at !== undefined && time[at] === time[selected] && now === time[selected];
      if (printed !== undefined) items[i]!.className = isCurrent ? 'current' : printed > now ? 'later' : '';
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
  // The events of a service are its clients', so no single log belongs to them.
  if (traffic !== undefined) files.selectedIndex = logs.length - 1;
  files.addEventListener('change', render);
  document.getElementById('log-pane')!.hidden = false;
  return (position, moment = time[position]!) => {
    [selected, now] = [position, moment];
    const author = findAuthor(position);
    const log = logs[files.selectedIndex]!;
    if (author !== undefined && log !== merged && log.process !== author)
      files.selectedIndex = logs.findIndex((log) => log.process === author);
    render();
  };
}

/** Merges the lines that have times, if they come from several logs. */
function mergeLogs(logs: readonly PlacedLog[]): PlacedLog | undefined {
  const timed = logs.filter(({ lines }) => lines.some(({ time }) => time !== undefined));
  const lines = timed
    .flatMap(({ author, lines }) =>
      lines.flatMap((line) => (line.time === undefined ? [] : { ...line, text: `${author}: ${line.text}` })),
    )
    .sort((a, b) => a.time! - b.time!);
  return timed.length < 2
    ? undefined
    : { file: 'all, merged', author: '', process: -1, lines, firstLine: 1, lineCount: lines.length };
}

function renderLine({ text, time, at }: PlacedLog['lines'][number]): HTMLElement {
  const item = document.createElement('li');
  if (time !== undefined) {
    const anchor = item.appendChild(document.createElement('a'));
    anchor.textContent = formatTimestamp(time);
    if (at !== undefined) anchor.href = `#e${at}`;
  }
  item.append(time === undefined ? text : ` ${text}`);
  return item;
}

function describeLog({ lines, firstLine, lineCount }: PlacedLog, isSimulated: boolean): string {
  const [first, last, count] = [firstLine, firstLine + lines.length - 1, lineCount].map(formatThousands);
  const range = lines.length < lineCount ? `Lines ${first} to ${last} of ${count}. ` : '';
  if (lines.every(({ time }) => time === undefined))
    return `${range}These lines have no times, so they are not matched with events.`;
  const caveat = isSimulated ? '' : 'A line has the time at which it arrived, so buffered output is late. ';
  return `${range}${caveat}Click a time to select the node's last event up to then.`;
}
