import type { EventLine } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import { concludeRun } from './conclude.js';

const runWarningsOf = (history: History) => concludeRun([], [], history, { author: 'touchstone' }).remarks;

const SEND: EventLine = { v: 'relay', k: 'send', node: 'n1', seq: 1, to: 'n2', type: 'REQUEST' };
const DELIVER: EventLine = { v: 'relay', k: 'deliver', node: 'n2', from: 'n1', fromSeq: 1 };
const HOLD: EventLine = { v: 'relay', k: 'hold', node: 'n2', from: 'n1', fromSeq: 1, why: 'partition' };
const BEGIN: EventLine = { v: 'fault', k: 'begin', fault: 1 };
const END: EventLine = { v: 'fault', k: 'end', fault: 1 };
const PARTITION = { at: '10ms', for: '5ms', partition: { isolate: 'n1' } };
const DELAY = { at: '10ms', delay: '5ms' };

const TRAFFIC: EventLine = { v: 'run', k: 'traffic', body: '{"routes":[{"from":"n1","to":"n2","bytes":9}]}' };

const NO_EFFECT = 'fault 1 (partition) of the scenario did not affect any message';

test.each<[what: string, fault: object, lines: EventLine[], warnings: string[]]>([
  [
    'warns about a fault that never began',
    PARTITION,
    [SEND, DELIVER],
    ['fault 1 (partition) of the scenario never fired'],
  ],
  [
    'suggests a message type that was sent',
    { when: { message: 'shipp' }, crash: 'n1' },
    [{ ...SEND, type: 'ship' }],
    [
      'fault 1 (crash) of the scenario never fired',
      `no "shipp" message was sent, but "ship" was. Check the fault's spelling`,
    ],
  ],
  ['warns about a partition without traffic', PARTITION, [BEGIN, END, SEND, DELIVER], [NO_EFFECT]],
  [
    'warns about a partition during which the only message was delivered',
    PARTITION,
    [SEND, BEGIN, DELIVER, END],
    [NO_EFFECT],
  ],
  ['does not warn about a partition that held a message', PARTITION, [BEGIN, SEND, HOLD, END, DELIVER], []],
  [
    'warns about a partition if only another fault held a message',
    PARTITION,
    [BEGIN, SEND, { ...HOLD, why: 'delay' }, END, DELIVER],
    [NO_EFFECT],
  ],
  ['does not warn about a partition that held a message already in flight', PARTITION, [SEND, BEGIN, END, DELIVER], []],
  ['warns about a delay without traffic', DELAY, [BEGIN, END], [NO_EFFECT.replace('partition', 'delay')]],
  ['does not warn about a delay with traffic', DELAY, [BEGIN, SEND, END, DELIVER], []],
  [
    'warns about a delay from a member that sent no packet',
    { ...DELAY, only: { from: 'n2' } },
    [BEGIN, TRAFFIC, END],
    [NO_EFFECT.replace('partition', 'delay')],
  ],
  [
    'does not warn about a delay of packets from an alias',
    { ...DELAY, only: { from: 'old' } },
    [BEGIN, TRAFFIC, END],
    [],
  ],
])('%s', (_, fault, lines, warnings) => {
  const header = { host: 'sim' as const, nodes: ['n1', 'n2'], scenario: { faults: [fault] } };
  expect(runWarningsOf(historyFromEvents(header, lines))).toEqual(warnings);
});

test('a warning names only the first faults that never fired', () => {
  const history = historyFromEvents({ scenario: { faults: Array(40).fill(PARTITION) } }, []);
  expect(runWarningsOf(history)[0]).toMatch(
    /^fault 1 .*fault 5 \(partition\) and 35 more faults of the scenario never fired$/,
  );
});

test.each<[event: string, lines: EventLine[], hint?: string]>([
  ['commit', [], 'committed'],
  ['reachd', [], 'reached'],
  ['commit', [{ v: 'node', k: 'commit', node: 'n1' }]],
  ['committed', []],
  ['assert', []],
])('a trigger on the event %s, after %j, gets the hint %s', (...[event, lines, hint]) => {
  const declared = { says: '', fields: {} };
  const spec = { ...minimalHeader().spec, events: { committed: declared, asserted: declared } };
  const history = historyFromEvents({ spec, scenario: { faults: [{ when: { event }, crash: 'n1' }] } }, lines);
  expect(runWarningsOf(history)).toEqual([
    'fault 1 (crash) of the scenario never fired',
    ...(hint ? [`the system has no event "${event}", but has "${hint}". Check the fault's spelling`] : []),
  ]);
});

test('warns that the system never settled, but only if it had operations', () => {
  const operation: EventLine[] = [
    { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"balance","at":"n1"}' },
    { v: 'client', k: 'ok', node: 'c1' },
  ];
  const unsettled: EventLine = { v: 'run', k: 'unsettled' };
  const warningsFor = (...lines: EventLine[]) =>
    runWarningsOf(historyFromEvents({ nodes: ['n1'], clients: ['c1'] }, lines));
  expect(warningsFor(...operation, unsettled)).toEqual([
    'the system never settled, so its final state could not be fully checked',
  ]);
  expect(warningsFor(...operation, { ...unsettled, why: 'aborted' })).toEqual([
    'the run ended early, so its final state could not be fully checked',
  ]);
  expect(warningsFor(unsettled)).toEqual([]);
  expect(warningsFor(...operation)).toEqual([]);
});

test.each([
  ['0ms', false],
  ['1s', true],
])('a delay of %s explains a timeout: %s', (delay, explains) => {
  const history = historyFromEvents({ nodes: ['n1', 'n2'], scenario: { faults: [{ at: '0ms', delay }] } }, [
    BEGIN,
    SEND,
    END,
  ]);
  expect(faultLookupOf(history)(0, 2)).toBe(explains);
});
