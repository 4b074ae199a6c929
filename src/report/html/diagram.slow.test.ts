import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sampleReport } from '../../../test/support/report/sample-report.js';
import { harnessOf } from '../../history/event.js';
import { type HandWrittenEvent, historyFromEvents } from '../../history/io/hand-written.js';
import { readLog } from '../../history/logs/read-log.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { describeEvent } from '../describe-event.js';
import { buildDiagramRows } from '../explanation/diagram-rows.js';
import { labelEvent, NO_FOCUS } from '../explanation/event-label.js';
import { findRequiredEvents } from '../explanation/required-events.js';
import { renderSequenceDiagram } from './diagram.js';
import { createOverviewEntry } from './overview-entry.js';
import { findConsumingEvents } from './pack.js';
import { renderHtmlReport } from './page.js';

describe('the first screen', () => {
  test('labels each crash with its disk, and points out a second leader in a term', () => {
    const labels = labelsOf(renderPage('bank/mutant-vote-not-persisted'));
    expect(labels.filter((label) => /^n3 (crashes|restarts|loses|disk)/.test(label))).toEqual([
      'n3 crashes: had synced 0 of 1 write, loses 1 write (25 bytes), has zeros in place of 25 appended bytes',
      'n3 restarts: truncates 25 bytes during recovery',
      'n3 crashes: had synced 4 of 4 writes, loses no write',
      'n3 restarts',
    ]);
    expect(labels).toContain('n2 becomes leader, term 1 n1 also became leader in term 1');
    expect(labels).toContain('fault partition n1 | n2; loss of append; pause of n2');
  });

  test('shows a delayed message arriving after the step that it followed, and no routine election', () => {
    const labels = labelsOf(renderPage('paxos-bank/mutant-chosen-by-half'));
    const indexOf = (text: string) => labels.findIndex((label) => label.includes(text));
    expect(labels).toContain('n1 → n2, n3 ACCEPT slot 1, c1-1 delayed by 50 ms');
    expect(indexOf('n1 execute')).toBeGreaterThan(0);
    expect(indexOf("n2 receives n1's ACCEPT")).toBeGreaterThan(indexOf('n1 execute'));
    expect(indexOf('NEW-VIEW')).toBe(-1);
  });

  test('shows a duplicate where the node consumed it, and one diagram for one cause', () => {
    const page = renderPage('branch-bank/mutant-retry-applied-again');
    const order = labelsOf(page).flatMap((label) => /^n1 (apply|receives a duplicate of c1)/.exec(label)?.[1] ?? []);
    expect(order).toEqual(['apply', 'receives a duplicate of c1', 'apply']);
    expect(page).toContain('exactly-once/identity');
    expect(page.match(/class="diagram"/g)).toHaveLength(1);
  });

  test('puts no step on the reply to an earlier attempt', () => {
    const marked = linesOf(renderPage('paxos-bank/mutant-exact-balance-refused')).filter(({ step }) => step !== '');
    expect(marked.map(({ label }) => label).join()).not.toContain('error code');
    expect(marked.at(-1)!.label).toContain('transfer_ok c1-1, refused');
  });

  test('numbers steps in time order, counts repeats and names the list of a record', () => {
    const page = renderPage('shard-bank/mutant-abort-on-leader-only');
    const steps = linesOf(page).flatMap(({ step }) => (step === '' ? [] : [Number.parseInt(step, 10)]));
    expect(steps.length).toBeGreaterThan(2);
    expect(steps).toEqual([...steps].sort((a, b) => a - b));
    expect(page).toContain('1 more violation of this rule');
    expect(/class="repeats">.*?<\/details>/.exec(page)![0]).toContain('<a href="#e');
    expect(labelsOf(page).at(-1)).toMatch(/^n5 → harness .*9 more\], held \[c1-1, account 11/);
  });

  test.each(['mutex-ledger/mutant-table-not-updated', 'bank/mutant-follower-read'])(
    'has the headline that the overview names for %s',
    (name) => {
      const { report, history } = simulate(name);
      expect(renderHtmlReport(report, history, '').split('<p class="rule">')[1]).toMatch(
        new RegExp(`^${createOverviewEntry(report).rule},`),
      );
    },
  );

  test('names the isolation level of a pass', () => {
    const { report, history } = simulate('bank/mutant-follower-read');
    const check = { ...report.checks[0]!, verdict: 'pass' as const, violations: [], checker: 'serializability' };
    const checks = [{ ...check, options: { level: 'snapshot-isolation' } }];
    const passed = { ...report, verdict: 'pass' as const, asExpected: true, because: 'serializability passed', checks };
    const page = renderHtmlReport(passed, history, '');
    expect(page).toContain('the check for snapshot-isolation passed');
    expect(page).toContain('serializability (snapshot-isolation)');
  });

  test('says under the headline which isolation levels a failure rules out', () => {
    const { report, history } = simulate('bank/mutant-follower-read');
    const levels = { ruledOut: ['serializable'], holding: ['prefix'] };
    const checks = report.checks.map((check) => ({ ...check, coverage: { ...check.coverage, levels } }));
    expect(renderHtmlReport({ ...report, checks }, history, '').split('</header>')[0]).toContain('prefix still holds.');
  });

  test("keeps notes out of the header, and names the nodes' own labels", () => {
    const [header, rest] = renderPage('snapshot-bank/mutant-node-zero-unknown').split('</header>');
    expect(header).not.toContain(NOTE);
    expect(rest).toContain(NOTE);
    expect(rest).toContain('n1 is node 0, n2 is node 2');
  });

  test('shows a retried transfer only a few times', () => {
    const labels = labelsOf(renderPage('bank/mutant-timeout-as-failure'));
    const appends = labels.filter((label) => / append .*c1-1/.test(label));
    expect(appends.length).toBeGreaterThan(0);
    expect(appends.length).toBeLessThanOrEqual(6);
  });

  test('says that a fault already affects the message that triggered it', () => {
    expect(labelsOf(renderPage('paxos-bank/mutant-decided-twice')).join()).toContain('starting with the message above');
  });

  test('groups violations about one transfer, and omits nothing from a short run', () => {
    const page = renderPage('branch-bank/mutant-sent-once');
    expect(page.match(/class="diagram"/g)).toHaveLength(1);
    expect(labelsOf(page).join()).toContain('n2 apply c2-1');
  });

  test('shows the message that triggered a step, even a background message', () => {
    const lines = linesOf(renderPage('shard-bank/mutant-doubt-taken-for-abort'));
    const abort = lines.findIndex(({ step, label }) => step !== '' && label.includes('2PC-ABORT'));
    expect(lines.slice(0, abort).at(-1)!.label).toMatch(/^n4 → n1.* 2PC-ASK/);
  });

  test('omits nothing between a request and a prompt reply', () => {
    const labels = labelsOf(renderPage('bank/mutant-stale-leader-read'));
    expect(labels[labels.indexOf('c2 → n3 read') + 1]).toMatch(/^n3 → n1, n2 append/);
  });

  test('shows the heartbeats while an operation gets no reply', () => {
    expect(labelsOf(renderPage('paxos-bank/mutant-reads-wait-for-a-payment')).join()).toContain('HEARTBEAT_OK');
  });
});

describe('a diagram', () => {
  const local = (node: string, k: string): HandWrittenEvent => ({ v: 'node', k, node, body: '{}' });

  test('slants an arrow across the lines that precede its arrival', () => {
    const history = historyFromEvents({}, [
      { v: 'relay', k: 'send', node: 'n1', seq: 1, to: 'n2', type: 'PING', body: '{"type":"PING"}' },
      local('n3', 'tick'),
      { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 1 },
      local('n3', 'tock'),
    ]);
    const arrowOf = (rows: number[]) => buildDiagramRows(history, rows, NO_FOCUS)[0]!.arrows[0];
    expect(arrowOf([0, 1, 3])).toMatchObject({ outcome: 'delivered', linesCrossed: 1 });
    expect(arrowOf([0, 3])).toMatchObject({ outcome: 'delivered', linesCrossed: 0 });
  });

  test("shows the completion of a step's operation", () => {
    const body = '{"f":"write","value":1}';
    const history = historyFromEvents({}, [
      { v: 'client', k: 'invoke', node: 'p0', op: 1, body },
      { v: 'client', k: 'fail', node: 'p0', op: 1, body },
    ]);
    expect(findRequiredEvents(history, 0)).toEqual([1]);
  });

  test('warns that a message may be unread at the reply to an earlier request', () => {
    const send = (node: string, to: string, fields: object) =>
      ({ v: 'relay', k: 'send', node, seq: 1, to, type: 'm', body: '{"type":"m"}', ...fields }) as HandWrittenEvent;
    const deliver = (from: string): HandWrittenEvent => ({ v: 'relay', k: 'deliver', node: 'n2', from, fromSeq: 1 });
    const request = [send('c1', 'n2', { msgId: 1 }), deliver('c1')];
    const update = [send('n1', 'n2', {}), deliver('n1')];
    const render = (events: HandWrittenEvent[]) =>
      renderSequenceDiagram(
        historyFromEvents({ nodes: ['n1', 'n2'], clients: ['c1', 'c2'] }, [
          ...events,
          send('n2', 'c1', { inReplyTo: 1 }),
        ]),
        [0, 2, 4],
        new Set([4]),
        { steps: [{ why: 'n2 replies', events: [4] }] },
      );
    expect(render([...request, ...update])).toContain('n2 may not have read it by step 1');
    expect(render([...update, ...request])).not.toContain('may not have read');
    expect(render([...request, send('c2', 'n2', {}), deliver('c2')])).not.toContain('may not have read');

    const ownRequest: HandWrittenEvent[] = [
      send('n2', 'n1', { msgId: 7 }),
      { v: 'relay', k: 'deliver', node: 'n1', from: 'n2', fromSeq: 1 },
      send('n1', 'n2', { inReplyTo: 7 }),
      deliver('n1'),
    ];
    const history = historyFromEvents({ nodes: ['n1', 'n2'] }, [
      ...request,
      ...ownRequest,
      send('n2', 'c1', { seq: 2, inReplyTo: 1 }),
    ]);
    const steps = [{ why: 'n2 replies', events: [6] }];
    expect(renderSequenceDiagram(history, [0, 4, 6], new Set([6]), { steps })).not.toContain('may not have read');
  });

  test("counts the harness's messages among the omitted ones", () => {
    const read: HandWrittenEvent = {
      v: 'relay',
      k: 'send',
      node: harnessOf({}),
      seq: 1,
      to: 'n1',
      type: 'read',
      body: '{}',
    };
    const history = historyFromEvents({}, [local('n1', 'first'), read, local('n1', 'last')]);
    const diagram = renderSequenceDiagram(history, [0, 2], new Set());
    expect(diagram).toContain('class="omitted">+1<');
    expect(diagram).toContain('+N counts omitted messages');
  });

  test('puts the last request before the exit that it may have caused, and shows the exception', () => {
    const history = historyFromEvents({ nodes: ['n1'] }, [
      { v: 'relay', k: 'send', node: 'c1', seq: 1, to: 'n1', type: 'echo', body: '{}' },
      { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromSeq: 1 },
      { v: 'run', k: 'exit', node: 'n1', why: 'code 1: got init\nTraceback\nKeyError: 5' },
    ]);
    expect(findConsumingEvents(history)[1]).toBe(2);
    expect(labelEvent(history, 2)).toBe('exits (code 1: KeyError: 5)');
    expect(describeEvent(history, 2)).toBe('exit: code 1: KeyError: 5');
    expect(renderSequenceDiagram(history, [2], new Set())).toContain('got init&#10;Traceback');
  });

  test.each([
    ['edn', '{:process :nemesis :type :info :f :start}\n', '{:process 0 :type :invoke :f :write :value "nemesis"}\n'],
    [
      'json',
      '{"process": "nemesis", "type": "info", "f": "start"}\n',
      '{"process":0,"type":"invoke","f":"write","value":1}\n',
    ],
    ['text', ':nemesis :info :start nil\n', '0 :invoke :write 1\n'],
  ] as const)('mentions the nemesis only if the %s log has one', (format, nemesis, client) => {
    const folder = mkdtempSync(join(tmpdir(), 'touchstone-story-'));
    const render = (text: string) => {
      writeFileSync(join(folder, 'log'), text);
      return renderSequenceDiagram(readLog(join(folder, 'log'), format), [0], new Set());
    };
    const withNemesis = render(client + nemesis);
    const without = render(client);
    rmSync(folder, { recursive: true });
    expect(withNemesis).toContain('Nemesis operations are not shown');
    expect(without).not.toContain('Nemesis');
  });

  test('counts omitted events, and draws no band for a crash that has no line', () => {
    const history = historyFromEvents({}, [
      local('n1', 'first'),
      local('n1', 'second'),
      { v: 'run', k: 'crash', node: 'n2' },
      local('n1', 'third'),
      local('n1', 'last'),
    ]);
    const diagram = renderSequenceDiagram(history, [0, 4], new Set());
    expect([...diagram.matchAll(/class="omitted">(.*?)</g)].map(([, count]) => count)).toEqual(['', '+2']);
    expect(diagram).toContain('Omitted here: 1 crash');
    expect(diagram).not.toContain('class="down"');
  });
});

describe('a label', () => {
  test.each([
    ['read', null, 1, ['invokes read', 'read returns 1']],
    ['read', null, null, ['invokes read', 'read returns null']],
    ['acquire', null, null, ['invokes acquire', 'acquire succeeds']],
    ['write', 3, 3, ['invokes write 3', 'write 3 succeeds']],
    ['read', null, [1, 2, 3, 4, 5, 6, 7, 8, 9], ['invokes read', 'read returns [1 … 4 … 8 9]']],
  ])('describes the logged operation %s %j with the result %j', (f, argument, value, expected) => {
    const history = historyFromEvents({}, [
      { v: 'client', k: 'invoke', node: 'p0', op: 1, body: JSON.stringify({ f, value: argument }) },
      { v: 'client', k: 'ok', node: 'p0', op: 1, body: JSON.stringify({ f, value }) },
    ]);
    expect([0, 1].map((row) => labelEvent(history, row, { ...NO_FOCUS, values: new Set([4]) }))).toEqual(expected);
  });

  test('leaves out the intended start of a paced operation', () => {
    const body = '{"do":"add","delta":2,"intended":1601535048}';
    const history = historyFromEvents({}, [{ v: 'client', k: 'invoke', node: 'c1', op: 1, body }]);
    expect(labelEvent(history, 0)).toBe('invokes add delta 2');
    expect(describeEvent(history, 0)).toBe('invoke do=add delta=2');
  });

  test('unwraps a forwarded message', () => {
    const body = '{"type":"forward","request":{"src":"c2","dest":"n2","body":{"type":"write","key":0,"value":1}}}';
    const history = historyFromEvents({}, [{ v: 'relay', k: 'send', node: 'n2', to: 'n1', type: 'forward', body }]);
    expect(labelEvent(history, 0)).toBe('forward write, key 0, value 1');
  });

  test("does not repeat the event's name", () => {
    const history = historyFromEvents({}, [{ v: 'node', k: 'snapshot', node: 'n1', body: '{"snapshot":"s1"}' }]);
    expect(labelEvent(history, 0)).toBe('snapshot s1');
  });
});

const NOTE = 'the fault never fired';

function renderPage(name: string): string {
  const { report, history } = simulate(name);
  return renderHtmlReport(report, history, '');
}

function simulate(name: string) {
  const file = `scenarios/${name}.yaml`;
  const scenario = parseScenario(readFileSync(join(PACKAGE_ROOT, file), 'utf8'), file, RECORDED_SCENARIO_CONTEXT);
  const { log, checks } = runInSimulation(scenario);
  return { report: { ...sampleReport(), verdict: 'fail' as const, checks, remarks: [NOTE] }, history: log! };
}

/** Returns the lines of a page's first diagram as plain text. */
function linesOf(page: string): { step: string; label: string }[] {
  const lines = page.split('class="diagram"')[1]!.split('</section>')[0]!.split('<summary>').slice(1);
  return lines.map((line) => ({
    step: /class="step"[^>]*>(.*?)</.exec(line)?.[1] ?? '',
    label: /class="label">(.*?)<\/span>/
      .exec(line)![1]!
      .replace(/<[^>]*>/g, '')
      .replace(/&#39;|&apos;/g, "'"),
  }));
}

function labelsOf(page: string): string[] {
  return linesOf(page).map(({ label }) => label);
}
