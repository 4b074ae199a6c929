import { byId, queryAll } from './dom.js';
import { navigate, onNavigate, type PageAddress, parseAddress, rowOfTarget } from './navigation.js';

/** Which violation and which view the panes show. Where the page is a document, showing a part scrolls to it. */
export interface ReportViews {
  show(view: string): void;
  /** Navigates to a target, such as `e34`, and keeps the current violation. */
  open(target: string): void;
  /** Returns the events that the steps of the current violation cite, unless it is the first. */
  listLaterViolationEvents(): number[] | undefined;
  /** Sets the height in pixels that the timeline's lanes need. The chart gives way if they would get less. */
  reserveLanes(height: number): void;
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
  const chart = createChartSwitch();
  let current = 0;

  function setView(view: string): void {
    body.dataset.view = view;
    markCurrent(tabs, `#${view}`);
    chart.layOut();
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

  function open(target: string): void {
    navigate({ violation: current === 0 ? '' : violations[current]!.id, target });
  }

  /** A link to a violation may name one that is folded under another with the same cause. */
  function follow({ violation, target }: PageAddress): void {
    const element = document.getElementById(target);
    const named = violations.findIndex((section) => section.contains(element));
    const beside = Math.max(
      0,
      violations.findIndex(({ id }) => id === violation),
    );
    if (named >= 0 || beside !== current) setViolation(named >= 0 ? named : beside);
    const tab = tabs.find((one) => byId(viewOf(one)).contains(element));
    if (named < 0 && tab !== undefined) setView(viewOf(tab));
    if (element instanceof HTMLDetailsElement) element.open = true;
    if (!hasPanes()) element?.scrollIntoView();
  }

  function selectLine(line: HTMLElement | undefined): void {
    if (line === undefined) return;
    const { exchange } = line.dataset;
    open(exchange === undefined ? `e${eventsOf(line)[0]}` : `x${exchange}`);
  }

  function stepThroughLines(step: 1 | -1): void {
    const lines = listLines();
    const selected = lines.findIndex((line) => line.classList.contains('selected'));
    const next = lines[selected < 0 ? 0 : selected + step];
    setView('diagram');
    if (document.activeElement?.closest('.diagram')) next?.querySelector('summary')?.focus();
    selectLine(next);
  }

  function stepThroughViolations(step: 1 | -1): void {
    const section = violations[current + step];
    if (section !== undefined) navigate({ violation: '', target: section.id });
  }

  setView(document.getElementById('summary') === null ? 'timeline' : 'summary');
  setViolation(0);
  if (document.querySelector('.compared') !== null) setView('summary');
  follow(parseAddress());
  onNavigate(follow);
  body.addEventListener('click', (event) => handleClick(event, { show, open, selectLine }));

  return {
    show,
    open,
    listLaterViolationEvents: () => (current === 0 ? undefined : listCitedEvents(violations[current]!)),
    reserveLanes(height) {
      // The chart is the best first sight of a run without violations, so the page then opens at another view.
      if (!chart.reserve(height) && location.hash === '' && listLines().length > 0) setView('diagram');
    },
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
      c: chart.toggle,
    },
  };
}

interface ClickActions extends Pick<ReportViews, 'show' | 'open'> {
  selectLine(line: HTMLElement): void;
}

/** Follows links within the page, and treats the words of a step and the lines of the diagram as links. */
function handleClick(event: MouseEvent, { show, open, selectLine }: ClickActions): void {
  if (event.ctrlKey || event.metaKey || event.shiftKey) return;
  const clicked = event.target as Element;
  // A drag that selects words ends with a click too.
  const step = getSelection()?.isCollapsed === false ? null : clicked.closest('.steps li, .repeats li');
  const link = clicked.closest('a') ?? step?.querySelector('a');
  const line = clicked.closest<HTMLElement>('[data-events]');
  if (link?.getAttribute('href')?.startsWith('#')) {
    event.preventDefault();
    if (link.closest('#run-chart')) show('timeline');
    const address = parseAddress(link.hash);
    // These links name their own violation.
    if (link.closest('.violation, #violations')) navigate(address);
    else open(address.target);
  } else if (line !== null && hasPanes() && listLines().includes(line)) {
    event.preventDefault();
    selectLine(line);
  }
}

/** Hides the chart while the timeline needs its room, until the reader decides with the key or the button. */
function createChartSwitch() {
  const chart = document.getElementById('run-chart');
  const button = byId('chart-switch');
  let isWanted: boolean | undefined;
  let reserved = 0;

  function layOut(): void {
    if (chart === null) return;
    chart.hidden = isWanted === false;
    if (isWanted === undefined && document.body.dataset.view === 'timeline' && hasPanes())
      chart.hidden = byId('lane-window').clientHeight < reserved;
    button.textContent = chart.hidden ? 'Show chart' : 'Hide chart';
  }

  function toggle(): void {
    isWanted = Boolean(chart?.hidden);
    layOut();
  }

  button.hidden = chart === null;
  button.addEventListener('click', toggle);
  addEventListener('resize', layOut);
  return {
    layOut,
    toggle,
    /** Returns false if the chart had to give way. */
    reserve(height: number): boolean {
      reserved = height;
      layOut();
      return !chart?.hidden;
    },
  };
}

function hasPanes(): boolean {
  return getComputedStyle(document.body).getPropertyValue('--panes') !== '';
}

/** The timeline of an excerpt may lack a line's events, so there a line opens in place, as it does in a document. */
function listLines(): HTMLElement[] {
  return queryAll('main:not(.excerpt) :is(.violation.current, .first-events) [data-events]');
}

function eventsOf(line: HTMLElement): string[] {
  return line.dataset.events!.split(' ');
}

function findLine(row: number): HTMLElement | undefined {
  return listLines().find((line) => eventsOf(line).includes(String(row)));
}

function highlight(line: HTMLElement | undefined, block: ScrollLogicalPosition = 'nearest'): HTMLElement | undefined {
  for (const other of queryAll('.diagram .selected')) other.classList.remove('selected');
  line?.classList.add('selected');
  if (hasPanes()) line?.scrollIntoView({ block });
  return line;
}

function listCitedEvents(violation: HTMLElement): number[] {
  const links = violation.querySelectorAll<HTMLAnchorElement>('.explanation > .steps a');
  return [...links].flatMap(({ hash }) => rowOfTarget(parseAddress(hash).target) ?? []);
}

function markCurrent(links: readonly HTMLAnchorElement[], hash: string): void {
  for (const link of links) link.ariaCurrent = link.hash === hash ? 'page' : null;
}
