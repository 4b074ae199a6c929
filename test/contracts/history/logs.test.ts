import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCheckers } from '../../../checkers/core/run-checkers.js';
import { detectLogFormat, LOG_FORMATS } from '../../../src/history/import/formats.js';
import { createLogSource } from '../../../src/history/import/source.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';

/** Every code block in logs.md is a log. Its info string gives the format, verdict and rules: `edn fail write-skew`. */
const BLOCKS = parseCodeBlocks(readFileSync(join(PACKAGE_ROOT, 'specs/logs.md'), 'utf8'));

test.each(BLOCKS.map((block) => [block.info, block.line, block.text]))(
  'the example "%s" on line %d gets its stated result',
  (info, _, text) => {
    const [format, verdict, ...rules] = String(info).split(' ');
    const source = createLogSource(Buffer.from(String(text)), 'logs.md');
    expect(detectLogFormat(source)).toBe(format);
    const history = LOG_FORMATS[format!]!.read(source, {});
    const { checks, spec } = history.header;
    const names = checks.length > 0 ? checks.map(({ name }) => name) : spec.checks;
    const [result, ...others] = runCheckers(
      history,
      names.map((name) => ({ name, options: {}, named: true })),
    );
    expect([result!.verdict, result!.violations.map(({ rule }) => rule), others]).toEqual([verdict, rules, []]);
  },
);

test('every format has an example', () => {
  const documented = new Set(BLOCKS.map(({ info }) => info.split(' ')[0]));
  expect(Object.keys(LOG_FORMATS).filter((format) => !documented.has(format))).toEqual([]);
});
