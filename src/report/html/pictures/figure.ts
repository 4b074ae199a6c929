import { truncateText } from '../../../support/text/format-text.js';
import { escapeXml, escapeXmlData } from '../../escape.js';

/** Wraps a picture with its title and caption, which are plain text. */
export function renderFigure(kind: string, title: string, content: string, caption: string): string {
  return `<figure class="pic pic-${kind}"><p class="pic-title">${clipHtml(title, 160)}</p>${content}<figcaption>${clipHtml(caption, 600)}</figcaption></figure>`;
}

export function clipHtml(text: string, maxLength: number): string {
  return escapeXml(truncateText(text, maxLength));
}

/** A generous estimate of the width of a character of SVG text, in pixels. */
export const GLYPH_WIDTH = 7.6;

const WIDTHS = { narrow: 340, wide: 620 };

/**
 * Draws an SVG picture for a narrow and for a wide container. The style sheet shows one of them. Scaling a single
 * drawing instead would make its text unreadable on a phone.
 */
export function renderSvg(alternative: string, draw: (width: number) => { height: number; marks: string[] }): string {
  return Object.entries(WIDTHS)
    .map(([name, width]) => {
      const { height, marks } = draw(width);
      return `<svg class="pic-${name}" width="${width}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${clipHtml(alternative, 2000)}">${marks.join('')}</svg>`;
    })
    .join('');
}

type Attributes = Record<string, string | number>;

/** Renders an SVG element. Its attributes and its text are escaped. */
export function svgElement(name: string, attributes: Attributes, text = ''): string {
  const format = (value: string | number) => (typeof value === 'number' ? +value.toFixed(1) : escapeXmlData(value));
  const list = Object.entries(attributes).map(([key, value]) => ` ${key}="${format(value)}"`);
  return `<${name}${list.join('')}>${escapeXml(text)}</${name}>`;
}

export function svgPolyline(className: string, points: readonly (readonly [x: number, y: number])[]): string {
  return svgElement('polyline', {
    class: className,
    points: points.map(([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`).join(' '),
  });
}

/** Draws a line with an arrowhead. A shared marker would not take the line's colour. */
export function svgArrow(className: string, [x1, y1]: [number, number], [x2, y2]: [number, number]): string {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const barb = (turn: number) => [x2 - 9 * Math.cos(angle + turn), y2 - 9 * Math.sin(angle + turn)] as const;
  return (
    svgElement('line', { class: className, x1, y1, x2, y2 }) +
    svgPolyline(`${className} head`, [barb(0.4), [x2, y2], barb(-0.4)])
  );
}

/** Spaces the given moments evenly between two coordinates, so that close events stay apart. */
export function createRankScale(moments: readonly number[], from: number, to: number): (moment: number) => number {
  const sorted = [...new Set(moments)].sort((a, b) => a - b);
  const ranks = new Map(sorted.map((moment, rank) => [moment, rank]));
  return (moment) => from + ((to - from) * ranks.get(moment)!) / Math.max(1, sorted.length - 1);
}
