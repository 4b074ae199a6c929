import { byId, queryAll } from './dom.js';

/** Which violation and which view the panes show. Where the page is a document, showing a part scrolls to it. */
export interface ReportViews {
  show(view: string): void;
  /** Shows the timeline, unless the visible diagram has a line for the event. */
  reveal(row: number): void;
  /** Highlights the diagram's line for an event, and returns it. */
  markLine(row: number, block?: ScrollLogicalPosition): HTMLElement | undefined;
  /** Highlights the diagram's line for an exchange. Shows the traffic, unless that line is visible. */
  revealExchange(index: number): void;
  /** What each key does. */
  keys: Record<string, () => void>;
}

export function createViews(): ReportViews {
  const { body } = document;
  const tabs = queryAll<HTMLAnchorElement>('#views a');
  const violations = queryAll('.violation');
  const viewOf = (tab: HTMLAnchorElement) => tab.hash.slice(1);
  const hasPanes = () => getComputedStyle(body).getPropertyValue('--panes') !== '';
  // The timeline of an excerpt may lack a line's events, so there a line opens in place, as it does in a document.
  const listLines = () => queryAll('main:not(.excerpt) :is(.violation.current, .first-events) [data-events]');
  const eventsOf = (line: HTMLElement) => line.dataset.events!.split(' ');
  const findLine = (row: number) => listLines().find((line) => eventsOf(line).includes(String(row)));
  let current = 0;

  function setView(view: string): void {
    body.dataset.view = view;
    markCurrent(tabs, `#${view}`);
  }

  function show(view: string): void {
    setView(view);
    if (!hasPanes() && !byId(view).contains(document.activeElement)) byId(view).scrollIntoView();
  }

  function setViolation(index: number): void {
    const section = violations[index];
    if (section === undefined) return;
    current = index;
    for (const other of violations) other.classList.toggle('current', other === section);
    markCurrent(queryAll('#violations a'), `#${section.id}`);
    setView(section.querySelector('.diagram') === null ? 'timeline' : 'diagram');
  }

  /** A link to a violation may name one that is folded under another with the same cause. */
  function followFragment(): void {
    const target = document.getElementById(location.hash.slice(1));
    const index = violations.findIndex((section) => section.contains(target));
    const tab = tabs.find(({ hash }) => byId(hash.slice(1)).contains(target));
    if (index >= 0) setViolation(index);
    else if (tab !== undefined) setView(viewOf(tab));
    if (target instanceof HTMLDetailsElement) target.open = true;
  }

  function selectLine(line: HTMLElement | undefined): void {
    if (line === undefined) return;
    const { exchange } = line.dataset;
    location.hash = exchange === undefined ? `e${eventsOf(line)[0]}` : `x${exchange}`;
  }

  function highlight(line: HTMLElement | undefined, block: ScrollLogicalPosition = 'nearest'): HTMLElement | undefined {
    for (const other of queryAll('.diagram .selected')) other.classList.remove('selected');
    line?.classList.add('selected');
    if (hasPanes()) line?.scrollIntoView({ block });
    return line;
  }

  function stepThroughLines(step: 1 | -1): void {
    const lines = listLines();
    const selected = lines.findIndex((line) => line.classList.contains('selected'));
    setView('diagram');
    selectLine(lines[selected < 0 ? 0 : selected + step]);
  }

  function stepThroughViolations(step: 1 | -1): void {
    const section = violations[current + step];
    if (section !== undefined) location.hash = section.id;
  }

  setView(document.getElementById('summary') === null ? 'timeline' : 'summary');
  setViolation(0);
  if (document.querySelector('.compared') !== null) setView('summary');
  followFragment();
  addEventListener('hashchange', followFragment);
  // A click on a link to the current fragment changes nothing, although a key may have switched the view since.
  body.addEventListener('click', ({ target }) => {
    const link = (target as Element).closest('a');
    if (link?.closest('#run-chart')) show('timeline');
    else if (link?.hash === location.hash) followFragment();
  });
  byId('diagram').addEventListener('click', (event) => {
    const line = (event.target as Element).closest<HTMLElement>('[data-events]');
    if (line === null || !hasPanes() || !listLines().includes(line)) return;
    event.preventDefault();
    selectLine(line);
  });

  return {
    show,
    reveal(row) {
      if (!hasPanes() || body.dataset.view !== 'diagram' || findLine(row) === undefined) show('timeline');
    },
    markLine: (row, block) => highlight(findLine(row), block),
    revealExchange(index) {
      const line = highlight(listLines().find(({ dataset }) => dataset.exchange === String(index)));
      if (!hasPanes()) byId('details').scrollIntoView();
      else if (line === undefined || body.dataset.view !== 'diagram') setView('traffic');
    },
    keys: {
      ...Object.fromEntries(tabs.map((tab, i) => [i + 1, () => show(viewOf(tab))])),
      j: () => stepThroughLines(1),
      k: () => stepThroughLines(-1),
      n: () => stepThroughViolations(1),
      p: () => stepThroughViolations(-1),
      c: () => document.getElementById('run-chart')?.toggleAttribute('hidden'),
    },
  };
}

function markCurrent(links: readonly HTMLAnchorElement[], hash: string): void {
  for (const link of links) link.ariaCurrent = link.hash === hash ? 'page' : null;
}
