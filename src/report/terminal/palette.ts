/** The few ways in which a report sets words apart. Without colours every one of them leaves the text as it is. */
export interface Palette {
  good(text: string): string;
  bad(text: string): string;
  warning(text: string): string;
  bold(text: string): string;
  dim(text: string): string;
}

export const NO_COLORS: Palette = { good: identity, bad: identity, warning: identity, bold: identity, dim: identity };

/** ANSI colours, for a terminal. The text must have been through `forTerminal`. */
export const ANSI_COLORS: Palette = {
  good: sgr(32),
  bad: sgr(31),
  warning: sgr(33),
  bold: sgr(1),
  dim: sgr(2),
};

export function verdictColor(verdict: 'pass' | 'fail' | 'unknown', palette: Palette): (text: string) => string {
  return { pass: palette.good, fail: palette.bad, unknown: palette.warning }[verdict];
}

function identity(text: string): string {
  return text;
}

function sgr(code: number): (text: string) => string {
  return (text) => `\u001b[${code}m${text}\u001b[0m`;
}
