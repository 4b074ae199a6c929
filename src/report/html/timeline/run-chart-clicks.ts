import { type AxisBreak, placeOnAxis } from '../broken-axis.js';
import type { UnpackedHistory } from './unpack.js';

/** A click on a band is meant for a point only within this many pixels of it. */
const POINT_RADIUS = 4;

/**
 * Makes a click on the chart of the run open the event of a band or of the nearest point. Returns a function that marks the selected
 * event in the chart.
 */
export function connectRunChart(history: UnpackedHistory, open: (row: number) => void): (position: number) => void {
  const chart = document.getElementById('run-chart');
  if (chart === null) return () => {};
  const plot = chart.querySelector<SVGSVGElement>('.plot > svg')!;
  chart.addEventListener('click', ({ clientX, clientY, target: clicked }) => {
    if ((clicked as Element).closest('a') !== null) return;
    const band = document
      .elementsFromPoint(clientX, clientY)
      .map((one) => one.closest<SVGElement>('[data-event]'))
      .find(Boolean);
    if (!plot.contains(clicked as Element)) return band ? open(Number(band.dataset.event)) : undefined;
    const { left, top, width } = plot.getBoundingClientRect();
    let nearest = Number.NaN;
    let least = Infinity;
    for (const target of plot.dataset.targets!.split(',')) {
      const [thousandths, y, row] = target.split(' ').map(Number);
      const distance = Math.hypot(left + (thousandths! * width) / 1000 - clientX, top + y! - clientY);
      // Of two points in one place, the later one is on top.
      if (distance <= least) [nearest, least] = [row!, distance];
    }
    if (band && least > POINT_RADIUS) open(Number(band.dataset.event));
    else if (!Number.isNaN(nearest)) open(nearest);
  });
  const { origin, length } = chart.dataset;
  const breaks: AxisBreak[] = JSON.parse(chart.dataset.breaks!);
  const cursor = document.createElementNS('http://www.w3.org/2000/svg', 'line');
  cursor.classList.add('cursor');
  cursor.setAttribute('y2', '100%');
  return (position) => {
    const at = history.hasTimes ? (history.time[position]! - Number(origin)) / 1e6 : history.row[position]!;
    for (const name of ['x1', 'x2']) cursor.setAttribute(name, `${100 * placeOnAxis(at, breaks, Number(length))}%`);
    plot.append(cursor);
  };
}
