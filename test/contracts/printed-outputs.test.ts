import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { checkAssignmentOutput } from '../campaigns/outputs.js';

// Each file has a system's name, an input, a line "%%", and a right output. «» mark the balances that it must show.
const FOLDER = join(PACKAGE_ROOT, 'test/contracts/testdata/printed-outputs');
const MARKED = /«([\d.]+)»/g;

describe.each(readdirSync(FOLDER))('%s', (file) => {
  const [, system, input, output] = /^(.*?)\n(.*?)%%\n(.*)$/s.exec(readFileSync(join(FOLDER, file), 'utf8'))!;
  const check = (text: string) => checkAssignmentOutput(system, input, text.replace(MARKED, '$1'));

  /** Returns the output with one balance changed or removed, and the line that this gives. */
  function alter({ 0: marked, 1: balance, index }: RegExpExecArray): [text: string, line: string][] {
    const [start, end] = [output.lastIndexOf('\n', index) + 1, output.indexOf('\n', index)];
    const values = [Number(balance) + 1, Number(balance) === 10 ? 0 : 10, ''];
    const lines = values.map((value) => output.slice(start, index) + value + output.slice(index + marked.length, end));
    // Without its only line, a print that the input does not request leaves no trace.
    if (system === 'mutex-ledger' || lines[0].match(/\b(?:[ns]|node )\d\b/gi)?.length === 1) lines.push('');
    return lines.map((line) => [
      output.slice(0, start) + line + output.slice(end),
      line || `without ${output.slice(start, end)}`,
    ]);
  }

  test('passes', () => expect(check(output)).toMatchObject({ verdict: 'pass' }));

  test('does not pass if a balance is changed or missing', () => {
    const altered = [...output.matchAll(MARKED)].flatMap(alter);
    expect(altered.length).toBeGreaterThan(0);
    expect(altered.filter(([text]) => check(text).verdict === 'pass').map(([, line]) => line)).toEqual([]);
  });
});
