import { type CliConsole, createProgressLine, layoutFor } from './console.js';

function fakeConsole(columns: number | undefined, env = {}): { console: CliConsole; written: string[] } {
  const written: string[] = [];
  const err = (text: string): void => void written.push(text);
  return {
    console: { out: err, err, columns: () => columns, env, interruptible: () => Promise.reject(), program: [] },
    written,
  };
}

test('uses colors only on a capable terminal without NO_COLOR', () => {
  const usesColor = (columns?: number, env = {}) =>
    layoutFor(fakeConsole(columns, env).console, 'out').palette.bad('x') !== 'x';
  expect([usesColor(80), usesColor(), usesColor(80, { NO_COLOR: '1' }), usesColor(80, { TERM: 'dumb' })]).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test('on a terminal, cuts the progress line to the width and clears it once', () => {
  const { console, written } = fakeConsole(40);
  const progress = createProgressLine(console);
  progress.show('a scenario with a long title, and a\nbreak', '122 of 600 operations, and more');
  progress.clear();
  progress.clear();
  expect(written).toEqual(['\r\u001b[Ka scenario with a l…: 122 of 600 opera…', '\r\u001b[K']);
});

test('TOUCHSTONE_PROGRESS=off hides the progress line', () => {
  const { console, written } = fakeConsole(40, { TOUCHSTONE_PROGRESS: 'off' });
  createProgressLine(console).show('slow replies', '1 operation');
  expect(written).toEqual([]);
});
