import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import type { CheckRequest, Header } from '../../src/history/header.js';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runInSimulation } from '../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { testdataOf } from '../../test/support/checkers/checker-folder.js';
import { CheckerError } from '../base/checker.js';
import { CHECKER_ALIASES, CHECKERS } from '../registry.js';
import { runCheckers } from './run-checkers.js';

const request = (name: string, options: Record<string, unknown> = {}): CheckRequest => ({ name, options, named: true });

test('returns verdicts in request order, each with its options', () => {
  const verdicts = runCheckers(historyFromEvents({}, []), [
    request('progress'),
    request('hash-chain', { profile: 'netstring' }),
  ]);
  expect(verdicts.map(({ checker, options, verdict, reason }) => ({ checker, options, verdict, reason }))).toEqual([
    { checker: 'progress', options: {}, verdict: 'unknown', reason: 'vacuous' },
    { checker: 'hash-chain', options: { profile: 'netstring' }, verdict: 'unknown', reason: 'unsupported' },
  ]);
});

test.each([
  [request('mutual-exclsion'), 'unknown checker "mutual-exclsion"; did you mean "mutual-exclusion"?'],
  [request('lamport'), 'unknown checker "lamport"; did you mean "lamport-clock"?'],
  [request('zzz'), `unknown checker "zzz"; available checkers: ${Object.keys(CHECKERS).join(', ')}`],
  [request('toString'), `unknown checker "toString"; available checkers: ${Object.keys(CHECKERS).join(', ')}`],
  [request('stats', { fast: true }), 'checker stats takes no options, but was given "fast"'],
  [request('hash-chain', { profil: 'x' }), 'checker hash-chain has no option "profil"; did you mean "profile"?'],
  [
    request('hash-chain', { profile: 'md5' }),
    'option "profile" of checker hash-chain must be one of: netstring, concatenation',
  ],
])('rejects the request %j', (invalid, message) => {
  expect(() => runCheckers(historyFromEvents({}, []), [request('progress'), invalid])).toThrow(
    new CheckerError(message),
  );
});

test('each kind of verdict of every checker conforms to specs/verdict.schema.json', () => {
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/verdict.schema.json'), 'utf8'));
  const validate = new Ajv({ strict: true, strictRequired: false, strictTypes: false }).compile(schema);
  const outcomes = new Set<string>();
  for (const name of Object.keys(CHECKERS).filter((one) => !CHECKER_ALIASES.has(one))) {
    const folder = testdataOf(name);
    // A file's name begins with its verdict, which the rule or the reason follows.
    const files = readdirSync(folder)
      .filter((one) => one.endsWith('.jsonl'))
      .sort();
    const kinds = Map.groupBy(files, (file) => (file.startsWith('pass-') ? 'pass' : file.split(/[-.]/, 2).join()));
    for (const [file] of kinds.values()) {
      const history = parseHistory(readFileSync(join(folder, file)), file);
      const [verdict] = runCheckers(history, [request(name)]);
      expect(validate(JSON.parse(JSON.stringify(verdict))) ? [] : validate.errors).toEqual([]);
      outcomes.add(verdict!.reason ?? verdict!.verdict);
    }
  }
  expect([...outcomes].sort()).toEqual(
    [
      'ambiguous',
      'bad-evidence',
      'fail',
      'incomplete-history',
      'pass',
      'precondition',
      'unsupported',
      'vacuous',
    ].sort(),
  );
});

test('the schema rejects an inconsistent verdict', () => {
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/verdict.schema.json'), 'utf8'));
  const validate = new Ajv({ strict: false }).compile(schema);
  const coverage = { counts: {}, warnings: [], unjudged: [] };
  const base = { checker: 'progress', options: {}, violations: [], coverage };
  expect(validate({ ...base, verdict: 'pass' })).toBe(true);
  expect(validate({ ...base, verdict: 'unknown' })).toBe(false);
  expect(validate({ ...base, verdict: 'pass', reason: 'vacuous' })).toBe(false);
  expect(validate({ ...base, verdict: 'fail' })).toBe(false);
});

/** Ways to report less than the reference implementations do. A user's correct node may behave in any of these ways. */
const REDUCTIONS: Record<string, (line: Line) => Line | undefined> = {
  'no order evidence': ({ seen: _, ...line }) => line,
  'no order evidence from n2': ({ seen, ...line }) => (line.node === 'n2' ? line : { seen, ...line }),
  'order evidence with messages only': ({ seen, ...line }) => (line.v === 'node' ? line : { seen, ...line }),
  'order evidence with events only': ({ seen, ...line }) => (line.v === 'node' ? { seen, ...line } : line),
  'no events': (line) => (line.v === 'node' ? undefined : line),
  'no events from n1': (line) => (line.v === 'node' && line.node === 'n1' ? undefined : line),
  'no events, no order evidence': ({ seen: _, ...line }) => (line.v === 'node' ? undefined : line),
  'no blocks': (line) => (line.v === 'node' && line.k === 'block' ? undefined : line),
  'blocks only': (line) => (line.v === 'node' && line.k !== 'block' ? undefined : line),
};

type Line = Record<string, unknown> & { v: string; k: string; node?: string };

test.each(Object.entries(REDUCTIONS))('a correct run does not fail when evidence is missing: %s', (_, reduce) => {
  // Each scenario, with the number of checks that must still pass.
  const scenarios = {
    'mutex-ledger/reference-contention.yaml': 3,
    'mutex-ledger/reference-duplicates.yaml': 3,
    'branch-bank/reference-lost-and-repeated.yaml': 3,
    'snapshot-bank/reference-duplicates.yaml': 2,
  };
  for (const [name, minPasses] of Object.entries(scenarios)) {
    const { header, events } = correctRun(name);
    // Nodes that run the same program must report the same kinds of event, so n1 runs a program of its own.
    const scenario = { nodes: { n1: { run: { command: ['./own-node'] } } } };
    const text = [{ ...header, scenario, sealed: false }, ...reduceAndRenumber(events, reduce)].map((line) =>
      JSON.stringify(line),
    );
    const verdicts = runCheckers(parseHistory(Buffer.from(text.join('\n')), name), header.checks);
    expect(verdicts.flatMap(({ checker, violations }) => violations.map((v) => ({ checker, ...v })))).toEqual([]);
    expect(verdicts.filter(({ verdict }) => verdict === 'pass').length).toBeGreaterThanOrEqual(minPasses);
  }
});

const runs = new Map<string, { header: Header; events: Line[] }>();

/** Runs a scenario with the reference implementation, and caches the history. */
function correctRun(name: string): { header: Header; events: Line[] } {
  const known = runs.get(name);
  if (known !== undefined) return known;
  const { bytes } = runInSimulation(openScenario(join(PACKAGE_ROOT, 'scenarios', name)));
  const [header, ...lines] = Buffer.from(bytes!)
    .toString()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const run = { header, events: lines.filter((line) => line.checkpoint === undefined) };
  runs.set(name, run);
  return run;
}

/** Applies `reduce` to every event, then renumbers each node's sequence numbers so that they have no gaps. */
function reduceAndRenumber(lines: Line[], reduce: (line: Line) => Line | undefined): Line[] {
  const counts = new Map<string, number>();
  const numbers = new Map<string, number>();
  return lines.flatMap((before) => {
    const line = reduce(before);
    if (line === undefined) return [];
    const { i: _, ...rest } = line;
    const incarnation = `${line.node}/${line.life}`;
    if (line.seq !== undefined) {
      counts.set(incarnation, (counts.get(incarnation) ?? 0) + 1);
      numbers.set(`${incarnation}/${line.seq}`, counts.get(incarnation)!);
      return [{ ...rest, seq: counts.get(incarnation)! } as unknown as Line];
    }
    if (line.fromSeq === undefined) return [rest as Line];
    return [{ ...rest, fromSeq: numbers.get(`${line.from}/${line.fromLife}/${line.fromSeq}`) } as unknown as Line];
  });
}
