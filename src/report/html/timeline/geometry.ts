import type { PackedMetadata } from '../packed-format.js';

/** Sizes in pixels. */
export const LANE_HEIGHT = 30;
export const LABEL_WIDTH = 76;
export const RULER_HEIGHT = 20;
export const FAULT_ROW_HEIGHT = 18;

const MAX_FAULT_ROWS = 3;

export function faultRowCount({ faults }: PackedMetadata): number {
  return Math.min(faults.length, MAX_FAULT_ROWS);
}

/** The height of the time axis and the fault names together. */
export function headerHeight(history: PackedMetadata): number {
  return RULER_HEIGHT + faultRowCount(history) * FAULT_ROW_HEIGHT;
}

/** Returns the distance of a lane's line from the header, before scrolling. */
export function laneCenter(lane: number): number {
  return (lane + 0.75) * LANE_HEIGHT;
}

/** The inverse of `laneCenter`. */
export function laneAt(y: number): number {
  return Math.round(y / LANE_HEIGHT - 0.75);
}

/** Sizes a canvas for the screen's pixel density, and clears it. */
export function prepareCanvas(canvas: HTMLCanvasElement, height: number): CanvasRenderingContext2D {
  const width = canvas.clientWidth;
  const pixelRatio = devicePixelRatio || 1;
  canvas.style.height = `${height}px`;
  if (canvas.width !== Math.round(width * pixelRatio)) canvas.width = Math.round(width * pixelRatio);
  if (canvas.height !== Math.round(height * pixelRatio)) canvas.height = Math.round(height * pixelRatio);
  const context = canvas.getContext('2d')!;
  context.setTransform(pixelRatio, 0, 0, pixelRatio, 0, 0);
  context.clearRect(0, 0, width, height);
  context.font = '12px system-ui, sans-serif';
  context.textBaseline = 'middle';
  return context;
}
