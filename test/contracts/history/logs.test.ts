import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { detectLogFormat, LOG_FORMATS } from '../../../src/history/logs/read-log.js';
import { createLogSource } from '../../../src/history/logs/source.js';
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
    const requests = checks.length > 0 ? checks : spec.checks.map((name) => ({ name, options: {}, named: true }));
    const results = runCheckers(history, requests);
    const verdicts = [...new Set(results.map((result) => result.verdict))];
    const violated = results.flatMap(({ violations }) => violations.map(({ rule }) => rule));
    expect([verdicts, violated]).toEqual([[verdict], rules]);
  },
);

test('every format has an example', () => {
  const documented = new Set(BLOCKS.map(({ info }) => info.split(' ')[0]));
  expect(Object.keys(LOG_FORMATS).filter((format) => !documented.has(format))).toEqual([]);
});
