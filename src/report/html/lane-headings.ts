/** Widths in pixels. A long name has a smaller font. */
const WIDTHS = { character: 9, smallCharacter: 7, gap: 4, vertical: 14, allLanes: 280 };
const MAX_SHORT_LENGTH = 5;

export function isLongHeading(name: string): boolean {
  return name.length > MAX_SHORT_LENGTH;
}

/** Returns whether the lanes' names must be vertical to leave room for the text beside them, and the CSS variables that make each fit. */
export function layOutHeadings(lanes: readonly string[]): { isCrowded: boolean; style: string } {
  const widthOf = (name: string) => name.length * (isLongHeading(name) ? WIDTHS.smallCharacter : WIDTHS.character);
  const width = Math.max(0, ...lanes.map(widthOf)) + WIDTHS.gap;
  const isCrowded = width * lanes.length > WIDTHS.allLanes;
  return { isCrowded, style: `--lanes:${lanes.length};--heading:${isCrowded ? WIDTHS.vertical : width}px` };
}
