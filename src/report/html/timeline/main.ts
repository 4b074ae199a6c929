import { eventActor } from '../../describe-event.js';
import { escapeTerminal } from '../../escape.js';
import { labelEvent } from '../../explanation/event-label.js';
import { computeCausalCone } from '../causal-cone.js';
import { type AxisRange, buildAxis, clampRange, lowerBoundOnAxis, panRange, zoomRange } from './axis.js';
import { loadWithCause, renderEventDetails, renderEventItem } from './details.js';
import { byId, createElement } from './dom.js';
import { drawTimeline, MAX_DRAWN_EVENTS } from './draw.js';
import { headerHeight, LABEL_WIDTH, LANE_HEIGHT, laneAt, laneCenter } from './geometry.js';
import { buildLanes } from './lanes.js';
import { createLogPane } from './log-pane.js';
import { onNavigate, type PageAddress, parseAddress, rowOfTarget } from './navigation.js';
import { drawRuler, drawWholeRun, findFaultAt } from './ruler.js';
import { connectRunChart } from './run-chart-clicks.js';
import { createSearch } from './search.js';
import type { TimelineColors, TimelineState } from './state.js';
import { unpackHistory } from './unpack.js';
import { createViews } from './views.js';

/**
 * The browser script of the HTML report's timeline. Text from nodes is only ever inserted as DOM text nodes. A feature's
 * script imports this one, and so runs after it.
 */
export const views = createViews();
const canvas = byId<HTMLCanvasElement>('lanes');
const wholeRun = byId<HTMLCanvasElement>('whole-run');
const laneWindow = byId('lane-window');
const list = byId<HTMLOListElement>('events');
const participantFilter = byId<HTMLSelectElement>('participant');
const typeFilter = byId<HTMLSelectElement>('type');
const searchInput = byId<HTMLInputElement>('text');
const evenSpacing = byId<HTMLInputElement>('even');

/** How many events the list shows before and after the selected one. */
const CONTEXT_EVENTS = matchMedia('(max-width: 40rem)').matches ? 4 : 20;
/** Pixels per event at the initial zoom level, which is enough for a label. */
const INITIAL_EVENT_WIDTH = 30;
/** The timeline zooms out by at most this factor to show all events of a violation. */
const MAX_FOCUS_ZOOM = 4;
/** The chart gives way to as many lanes as there are nodes, within these limits. */
const RESERVED_LANES = { min: 3, max: 7 };
const ARROW_HEAD_WORDS: Record<string, string> = { deliver: 'receives', drop: 'lost', hold: 'held' };

export const history = await unpackHistory(document);
/** Cache for `categoryOf`, keyed by event kind and message type. */
const categoryNames = new Map<number, string>();
const state: TimelineState = {
  ...buildLanes(history),
  history,
  axis: buildAxis(history.time, true),
  isEvenlySpaced: true,
  span: { from: 0, to: 0 },
  view: { top: 0, height: 0 },
  witness: new Set(history.witness),
  selected: -1,
  cone: undefined,
  isShown: () => true,
  labelOf,
};
export const showLog = createLogPane(history);
const markInRunChart = connectRunChart(history, (row) => {
  views.show('timeline');
  views.open(`e${row}`);
});
const search = createSearch(state, applyFilters, openEvent);
let isRedrawScheduled = false;
populateFilters();
addListeners();
byId('timeline').hidden = byId('details').hidden = false;
byId('zoom-focus').hidden = history.focus.length === 0;
evenSpacing.parentElement!.hidden = !history.hasTimes;
const laneCount = state.lanes.length + (history.money.at.length > 0 ? 1 : 0);
byId('lane-extent').style.height = `${headerHeight(history) + (laneCount + 0.25) * LANE_HEIGHT}px`;
const reservedLanes = Math.min(Math.max(history.nodes.length, RESERVED_LANES.min), RESERVED_LANES.max, laneCount);
views.reserveLanes(headerHeight(history) + reservedLanes * LANE_HEIGHT);
const invokeKind = history.kinds.findIndex(({ v, k }) => v === 'client' && k === 'invoke');
const firstInvoke = Math.max(0, history.kind.indexOf(invokeKind));
const linkedRow = rowOfTarget(parseAddress().target);
const linked = history.row.indexOf(linkedRow ?? -1);
const opening = linked >= 0 ? linked : views.listLaterViolationEvents() ? undefined : history.openingFault;
if (opening !== undefined) {
  redraw(rangeAround(opening));
  if (linked >= 0) views.reveal(linkedRow!);
  await selectEvent(opening);
  views.markLine(history.row[opening]!, 'center');
} else if (history.focus.length > 0) await showViolation();
else {
  redraw(rangeAround(firstInvoke));
  showLog(firstInvoke);
  await renderEventList(firstInvoke);
}
if (linkedRow !== undefined && linked < 0) showMissingEvent(linkedRow);
// The section was still hidden when the browser looked for the fragment.
if (parseAddress().target === 'timeline') views.show('timeline');
document.body.dataset.ready = 'yes';

/** Selects the last step of the current violation, and shows as many of its other events as fit. */
async function showViolation(): Promise<void> {
  const cited = views.listLaterViolationEvents()?.map((row) => history.row.indexOf(row));
  const focus = cited?.filter((position) => position >= 0) ?? history.focus;
  const selected = focus.at(-1);
  if (selected === undefined) return;
  const near = focus.filter((position) => Math.abs(position - selected) <= MAX_FOCUS_ZOOM * eventsPerScreen());
  const first = Math.min(...near);
  const last = Math.max(...near);
  redraw(rangeAround(Math.round((first + last) / 2), Math.max(eventsPerScreen(), (last - first) * 1.25)));
  await selectEvent(selected);
}

function openEvent(position: number): void {
  views.open(`e${history.row[position]}`);
}

function follow({ target }: PageAddress): void {
  if (document.getElementById(target)?.closest('.violation')) return void showViolation();
  const row = rowOfTarget(target);
  if (row === undefined) return;
  const position = history.row.indexOf(row);
  if (position < 0) return showMissingEvent(row);
  // The view comes first, because its size decides how far to scroll.
  views.reveal(row);
  void selectEvent(position);
}

function showMissingEvent(row: number): void {
  [state.selected, state.cone] = [-1, undefined];
  views.markLine(-1);
  list.querySelector('[aria-current]')?.removeAttribute('aria-current');
  redraw();
  const note = createElement('h3', `This page has no event #${row}.`);
  byId('event').replaceChildren(Object.assign(note, { role: 'alert' }));
  note.scrollIntoView({ block: 'nearest' });
}

function populateFilters(): void {
  for (let i = 0; i < history.length; i++) categoryOf(i);
  const used = new Set(categoryNames.values());
  for (const name of state.participants) participantFilter.append(new Option(name));
  typeFilter.append(...[...used].sort().map((name) => new Option(name)));
}

/** Returns the name that the type filter uses for an event: its message type, or else its kind. */
function categoryOf(position: number): string {
  const kind = history.kind[position]!;
  const { v, k } = history.kinds[kind]!;
  const sent = v === 'relay' && k !== 'send' && k !== 'garbled' ? history.ref[position]! : position;
  const type = v === 'relay' && sent >= 0 ? history.type[sent]! : -1;
  const categoryKey = (type + 1) * history.kinds.length + kind;
  if (!categoryNames.has(categoryKey)) categoryNames.set(categoryKey, escapeTerminal(history.types[type] ?? k));
  return categoryNames.get(categoryKey)!;
}

/** An arrow's head needs no label, unless its event matters by itself. */
function labelOf(position: number): string {
  const { v, k } = history.kinds[history.kind[position]!]!;
  const isArrowHead = v === 'relay' && k !== 'send' && k !== 'garbled';
  if (isArrowHead && k === 'deliver' && !state.witness.has(position) && position !== state.selected) return '';
  const isShared = state.lanes[state.laneOfProcess[history.process[position]!]!]!.isShared;
  const actor = isShared ? `${eventActor(history, position)}:\u00a0` : '';
  const word = history.receiptOf(position) === history.row[position] ? (ARROW_HEAD_WORDS[k] ?? k) : 'inbox:';
  return `${actor}${isArrowHead ? `${word} ` : ''}${labelEvent(history, position)}`;
}

function eventsPerScreen(): number {
  return (canvas.clientWidth - LABEL_WIDTH) / INITIAL_EVENT_WIDTH;
}

function rangeAround(position: number, count = eventsPerScreen()): AxisRange {
  const half = Math.ceil(count / 2);
  const first = Math.max(0, Math.min(position - half, history.length - 1 - 2 * half));
  const [from = 0, to = 0] = [state.axis[first], state.axis[Math.min(first + 2 * half, history.length - 1)]];
  const margin = (to - from) * 0.02;
  return { from: from - margin, to: to + margin };
}

/** Schedules a redraw of the given range, by default the current one. */
function redraw(span: AxisRange = state.span): void {
  state.span = clampRange(span, state.axis);
  if (isRedrawScheduled) return;
  isRedrawScheduled = true;
  requestAnimationFrame(async () => {
    isRedrawScheduled = false;
    await loadVisibleBodies();
    state.view = { top: laneWindow.scrollTop, height: laneWindow.clientHeight };
    const colors = readColors();
    drawTimeline(canvas, state, colors);
    drawRuler(canvas.getContext('2d')!, state, colors, canvas.clientWidth);
    drawWholeRun(wholeRun, state, colors);
  });
}

async function loadVisibleBodies(): Promise<void> {
  const first = lowerBoundOnAxis(state.axis, state.span.from);
  const last = lowerBoundOnAxis(state.axis, state.span.to);
  if (last - first > MAX_DRAWN_EVENTS) return;
  for (let position = first; position < last; position++) await loadWithCause(history, position);
}

/** Reads the canvas colors from the legend, so that they follow the style sheet. */
function readColors(): TimelineColors {
  const of = (name: string) => getComputedStyle(document.querySelector(`#legend .${name}`)!).color;
  const names = ['text', 'faint', 'page', 'line', 'witness', 'past', 'future', 'concurrent', 'fault'] as const;
  return Object.fromEntries(names.map((name) => [name, of(name)])) as TimelineColors;
}

async function selectEvent(position: number): Promise<void> {
  state.selected = position;
  const { processes, process, kinds, kind, ref, consumedAt, length } = history;
  const participant = new Int32Array(length);
  for (let i = 0; i < length; i++) participant[i] = process[i]! < 0 ? -1 : state.participantOfProcess[process[i]!]!;
  const isDeliveryKind = kinds.map(({ v, k }) => v === 'relay' && k !== 'send' && k !== 'garbled');
  const isDelivery = (i: number) => isDeliveryKind[kind[i]!]!;
  state.cone =
    processes.length === 0
      ? undefined
      : computeCausalCone({ length, participant, consumedAt, ref, isDelivery }, position);
  const at = state.axis[position]!;
  redraw(at < state.span.from || at > state.span.to ? rangeAround(position) : state.span);
  if (process[position]! >= 0) scrollToLane(state.laneOfProcess[process[position]!]!);
  showLog(position);
  markInRunChart(position);
  search.showStatus();
  const line = views.markLine(history.row[position]!);
  await renderEventList(position);
  if (state.selected !== position) return;
  // A long list may have evicted the block of this event.
  await loadWithCause(history, position);
  const hadFocus = byId('event').contains(document.activeElement);
  byId('event').replaceChildren(...renderEventDetails(history, position, line));
  if (hadFocus) byId('event').querySelector('a')?.focus({ preventScroll: true });
}

/** Scrolls as little as possible, so that the nodes at the top stay in view. */
function scrollToLane(lane: number): void {
  const height = laneWindow.clientHeight - headerHeight(history);
  const least = laneCenter(lane) + LANE_HEIGHT / 2 - height;
  laneWindow.scrollTop = Math.min(Math.max(laneWindow.scrollTop, least), lane * LANE_HEIGHT);
}

/** Lists the events around a position that pass the filters. */
async function renderEventList(position: number): Promise<void> {
  const near = [
    ...visibleEventsFrom(position, -1, CONTEXT_EVENTS).reverse(),
    ...visibleEventsFrom(position - 1, 1, CONTEXT_EVENTS + 1),
  ];
  for (const one of near) await loadWithCause(history, one);
  const items = near.map((one) => renderEventItem(state, one));
  const hadFocus = list.contains(document.activeElement);
  list.replaceChildren(...items);
  if (hadFocus) items[near.indexOf(position)]?.querySelector('a')?.focus({ preventScroll: true });
  list.scrollTop = (items[near.indexOf(position)]?.offsetTop ?? 0) - list.clientHeight / 2;
}

function visibleEventsFrom(position: number, step: 1 | -1, maxCount: number): number[] {
  const positions: number[] = [];
  for (let i = position + step; i >= 0 && i < history.length && positions.length < maxCount; i += step) {
    if (state.isShown(i) || i === state.selected) positions.push(i);
  }
  return positions;
}

function applyFilters(): void {
  const participant = participantFilter.selectedIndex - 1;
  const isWanted = (i: number) => participant < 0 || state.participantOfProcess[history.process[i]!] === participant;
  state.isShown = (i) =>
    search.isMatch(i) && isWanted(i) && (typeFilter.selectedIndex === 0 || categoryOf(i) === typeFilter.value);
  const lane = participant < 0 ? undefined : state.laneOfProcess[state.participantOfProcess.indexOf(participant)];
  if (lane !== undefined) scrollToLane(lane);
  redraw();
  search.showStatus();
  void renderEventList(state.selected < 0 ? firstInvoke : state.selected);
}

function addListeners(): void {
  onNavigate(follow);
  new ResizeObserver(() => redraw()).observe(laneWindow);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => redraw());
  for (const filter of [participantFilter, typeFilter]) filter.addEventListener('change', applyFilters);
  evenSpacing.addEventListener('change', () => {
    const middle = lowerBoundOnAxis(state.axis, (state.span.from + state.span.to) / 2);
    state.isEvenlySpaced = evenSpacing.checked;
    state.axis = buildAxis(history.time, evenSpacing.checked);
    redraw(rangeAround(state.selected < 0 ? middle : state.selected));
  });
  byId('zoom-in').addEventListener('click', () => zoom(2));
  byId('zoom-out').addEventListener('click', () => zoom(0.5));
  byId('zoom-all').addEventListener('click', () => redraw({ from: 0, to: Number.MAX_VALUE }));
  byId('zoom-focus').addEventListener('click', () => {
    // The address must not go on naming the event that was selected before.
    views.open('timeline');
    void showViolation();
  });
  laneWindow.addEventListener('scroll', () => redraw());
  wholeRun.addEventListener('click', ({ offsetX }) => {
    const value = ((offsetX - LABEL_WIDTH) / (wholeRun.clientWidth - LABEL_WIDTH)) * (state.axis.at(-1) ?? 0);
    const position = Math.min(lowerBoundOnAxis(state.axis, value), history.length - 1);
    if (position >= 0) openEvent(position);
  });
  addEventListener('keydown', handleKey);
  addPointerListeners();
}

/** Zooms around the coordinate `at`. Without one, the selected event moves to the middle. */
function zoom(factor: number, at?: number): void {
  const { span, axis, selected } = state;
  const middle = (span.from + span.to) / 2;
  const center = at ?? axis[selected] ?? middle;
  const shift = at === undefined ? center - middle : 0;
  redraw(zoomRange({ from: span.from + shift, to: span.to + shift }, factor, center, axis));
}

function stepThroughEvents(step: 1 | -1): void {
  const [position] = visibleEventsFrom(state.selected, step, 1);
  if (position !== undefined) openEvent(position);
}

function handleKey(event: KeyboardEvent): void {
  const target = event.target as HTMLElement;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (target.matches('input[type=search], select')) return event.key === 'Escape' ? target.blur() : undefined;
  const actions: Record<string, () => void> = {
    ...views.keys,
    ArrowLeft: () => stepThroughEvents(-1),
    ArrowRight: () => stepThroughEvents(1),
    '+': () => zoom(2),
    '=': () => zoom(2),
    '-': () => zoom(0.5),
    '/': () => {
      views.show('timeline');
      searchInput.focus();
      searchInput.select();
    },
  };
  if (actions[event.key] === undefined) return;
  event.preventDefault();
  actions[event.key]!();
}

/** Dragging pans, a click selects a fault or the nearest event in a lane, and the wheel zooms while Ctrl or Cmd is held. */
function addPointerListeners(): void {
  const perPixel = () => (state.span.to - state.span.from) / (canvas.clientWidth - LABEL_WIDTH);
  const valueAt = (offset: number) => state.span.from + (offset - LABEL_WIDTH) * perPixel();
  let drag: { x: number; isClick: boolean } | undefined;
  canvas.addEventListener('pointerdown', (event) => {
    drag = { x: event.offsetX, isClick: true };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    if (drag === undefined || (drag.isClick && Math.abs(event.offsetX - drag.x) < 4)) return;
    redraw(panRange(state.span, (drag.x - event.offsetX) * perPixel(), state.axis));
    drag = { x: event.offsetX, isClick: false };
  });
  canvas.addEventListener('pointerup', (event) => {
    const y = event.offsetY - headerHeight(history);
    if (drag?.isClick && y >= 0) selectNearest(valueAt(event.offsetX), laneAt(y + state.view.top));
    const fault = drag?.isClick && y < 0 ? findFaultAt(canvas, state, event.offsetX, event.offsetY) : undefined;
    if (fault !== undefined) openEvent(fault.from);
    drag = undefined;
  });
  canvas.addEventListener('pointercancel', () => (drag = undefined));
  canvas.addEventListener(
    'wheel',
    (event) => {
      if (event.ctrlKey || event.metaKey) zoom(Math.exp(-event.deltaY / 200), valueAt(event.offsetX));
      else if (event.deltaX !== 0) redraw(panRange(state.span, event.deltaX * perPixel(), state.axis));
      else return;
      event.preventDefault();
    },
    { passive: false },
  );
}

function selectNearest(value: number, lane: number): void {
  const positions = state.lanes[lane]?.positions;
  if (positions === undefined || positions.length === 0) return;
  const next = lowerBoundOnAxis(state.axis, value, positions);
  const candidates = [positions[next - 1], positions[next]].filter((position) => position !== undefined);
  const distance = (position: number) => Math.abs(state.axis[position]! - value);
  const position = candidates.reduce((best, one) => (distance(one) < distance(best) ? one : best));
  openEvent(position);
}
