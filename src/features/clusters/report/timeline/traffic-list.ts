import { escapeTerminal } from '../../../../report/escape.js';
import { CLIENTS_LANE, formatExchange, listExchangeDetails, nameMachine } from '../../../../report/exchange-text.js';
import { formatTimestamp } from '../../../../report/format.js';
import { isLongHeading, layOutHeadings } from '../../../../report/html/lane-headings.js';
import type { PackedExchange, PackedTraffic } from '../../../../report/html/packed-format.js';
import { byId, createElement } from '../../../../report/html/timeline/dom.js';
import { onNavigate, parseAddress } from '../../../../report/html/timeline/navigation.js';
import type { UnpackedHistory } from '../../../../report/html/timeline/unpack.js';
import { formatThousands, pluralize } from '../../../../support/text/pluralize.js';

/** The list has this many lines at a time, however many exchanges there are. */
const PAGE_LENGTH = 300;

/** Sets up the list of exchanges. `onSelect` is called when the URL fragment, such as `#x12`, names one. */
export function createTrafficList(
  history: UnpackedHistory,
  { exchanges, omitted }: PackedTraffic,
  onSelect: (exchange: PackedExchange) => void,
): void {
  const member = byId<HTMLSelectElement>('traffic-member');
  const protocol = byId<HTMLSelectElement>('traffic-protocol');
  const text = byId<HTMLInputElement>('traffic-text');
  const routine = byId<HTMLInputElement>('traffic-routine');
  const list = byId('exchanges');
  const frame = byId('traffic-window');
  const machines = exchanges.flatMap(({ from, to }) => [from, to].map(nameMachine));
  const lanes = [...new Set([CLIENTS_LANE, ...history.nodes, ...machines])];
  const faults = history.faults.map((fault) => ({
    ...fault,
    start: history.time[fault.from]!,
    end: history.time[fault.to]!,
  }));
  let matches: PackedExchange[] = [];
  let first = 0;
  const explained = exchanges.filter(({ isExplained }) => isExplained);
  const faultTime = history.time[history.openingFault ?? -1] ?? -Infinity;
  let anchor = explained.findLast(({ start }) => start <= faultTime) ?? explained[0];
  let selected: PackedExchange | undefined;

  function isMatch(exchange: PackedExchange): boolean {
    const { from, to, isRoutine, request, reply = '' } = exchange;
    return (
      (routine.checked || !isRoutine) &&
      (member.selectedIndex === 0 || [from, to].map(nameMachine).includes(lanes[member.selectedIndex - 1]!)) &&
      (protocol.selectedIndex === 0 || exchange.protocol === protocol.value) &&
      `${request} ${reply}`.toLowerCase().includes(text.value.toLowerCase())
    );
  }

  /** Applies the filters, and stays near the exchange that was last looked at. */
  function filter(): void {
    matches = exchanges.filter((one) => one === selected || isMatch(one));
    const at = matches.findIndex(({ index }) => index >= (anchor?.index ?? 0));
    showPage(at - PAGE_LENGTH / 2, matches[at]);
  }

  function showPage(start: number, visible: PackedExchange | undefined): void {
    first = Math.max(0, Math.min(start, matches.length - PAGE_LENGTH));
    const page = matches.slice(first, first + PAGE_LENGTH);
    const lines = page.map((exchange) => ({ time: exchange.start, item: renderExchange(exchange) }));
    const from = matches[first - 1]?.start ?? -Infinity;
    const to = matches[first + PAGE_LENGTH]?.start ?? Infinity;
    const faultLines = faults
      .filter(({ start }) => start > from && start <= to)
      .map(({ label, start, from }) => ({
        time: start,
        item: renderLine(`#e${history.row[from]}`, 'fault', start, [], label),
      }));
    list.replaceChildren(...[...lines, ...faultLines].sort((a, b) => a.time - b.time).map(({ item }) => item));
    byId('traffic-earlier').hidden = first === 0;
    byId('traffic-later').hidden = first + PAGE_LENGTH >= matches.length;
    const more = omitted === 0 ? '' : `; the page leaves out ${formatThousands(omitted)} more`;
    byId('traffic-count').textContent =
      `${formatThousands(matches.length)} of ${pluralize(exchanges.length, 'exchange')}${more}`;
    frame.scrollTop = (lines[page.indexOf(visible!)]?.item.offsetTop ?? 0) - frame.clientHeight / 4;
  }

  function renderExchange(exchange: PackedExchange): HTMLElement {
    const [from, to] = [exchange.from, exchange.to].map((machine) => lanes.indexOf(nameMachine(machine))) as [
      number,
      number,
    ];
    const arrow = placeInLane(createElement('i'), Math.min(from, to));
    arrow.style.setProperty('--span', String(Math.abs(to - from)));
    arrow.classList.toggle('back', to < from);
    const hasFailed = exchange.arrival === undefined || !['ok', 'sent'].includes(exchange.outcome);
    const classes = `${exchange.isExplained ? 'explained' : ''} ${hasFailed ? 'failed' : ''}`;
    return renderLine(`#x${exchange.index}`, classes, exchange.start, [arrow], formatExchange(exchange));
  }

  function renderLine(href: string, className: string, time: number, marks: HTMLElement[], label: string): HTMLElement {
    const hit = faults.filter(({ start, end }) => start <= time && time <= end).flatMap(({ nodes }) => nodes);
    const bars = lanes.flatMap((lane, i) => (hit.includes(lane) ? placeInLane(createElement('b'), i) : []));
    const route = Object.assign(createElement('span', ...bars, ...marks), { className: 'route' });
    const link = createElement('a', createElement('small', formatTimestamp(time)), route, createElement('code', label));
    return createElement(
      'li',
      Object.assign(link, { href, className, ariaCurrent: href === currentLink() ? 'true' : null }),
    );
  }

  function followFragment(): void {
    const target = exchanges.find(({ index }) => currentLink() === `#x${index}`);
    if (target === undefined) return;
    anchor = selected = target;
    const links = [...list.querySelectorAll('a')];
    for (const link of links) link.ariaCurrent = link.hash === currentLink() ? 'true' : null;
    if (!links.includes(document.activeElement as HTMLAnchorElement)) filter();
    const route = escapeTerminal(`${nameMachine(target.from)} → ${nameMachine(target.to)}`);
    const details = listExchangeDetails(target).flatMap(([heading, body]) => [
      createElement('h4', heading),
      createElement('pre', body),
    ]);
    byId('event').replaceChildren(createElement('h3', route), ...details);
    onSelect(target);
  }

  const { isCrowded, style } = layOutHeadings(lanes);
  const headings = frame.querySelector('.lanes')!;
  frame.style.cssText = style;
  headings.classList.toggle('crowded', isCrowded);
  for (const lane of lanes)
    headings.appendChild(createElement('b', escapeTerminal(lane))).classList.toggle('long', isLongHeading(lane));
  member.append(...lanes.map((lane) => new Option(escapeTerminal(lane))));
  protocol.append(...[...new Set(exchanges.map((one) => one.protocol))].sort().map((name) => new Option(name)));
  byId('traffic-filter').addEventListener('input', () => {
    selected = undefined;
    filter();
  });
  byId('traffic-filter').addEventListener('submit', (event) => event.preventDefault());
  byId('traffic-earlier').addEventListener('click', () => showPage(first - PAGE_LENGTH + 1, matches[first]));
  byId('traffic-later').addEventListener('click', () =>
    showPage(first + PAGE_LENGTH - 1, matches[first + PAGE_LENGTH - 1]),
  );
  onNavigate(followFragment);
  filter();
  followFragment();
}

function currentLink(): string {
  return `#${parseAddress().target}`;
}

function placeInLane(mark: HTMLElement, lane: number): HTMLElement {
  mark.style.setProperty('--first', String(lane));
  return mark;
}
