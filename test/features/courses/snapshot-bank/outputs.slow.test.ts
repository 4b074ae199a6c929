import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { concludeRun } from '../../../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../../../checkers/verdict/run-checkers.js';
import { snapshotBank } from '../../../../src/banks/snapshot-bank/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { parseHistory } from '../../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { outputsCampaign } from '../../../campaigns/outputs.js';

const SCRIPT = `StartMaster
CreateNode 2 1000
CreateNode 10 500
CreateNode 3 100
Send 2 10 300
Send 10 2 100
Send 3 2 101
Send 2 10 400
Receive 10 2
BeginSnapshot 2
Receive 10
Receive 10
Send 2 3 250
ReceiveAll
CollectState
PrintSnapshot
KillAll
`;
const PRINTED = `ERR_SEND
2 Transfer 300
Started by Node 2
2 Transfer 400
2 SnapshotToken -1
---Node states
node 2 = 300
node 3 = 100
node 10 = 1100
---Channel states
channel (2 -> 3) = 0
channel (2 -> 10) = 0
channel (3 -> 2) = 0
channel (3 -> 10) = 0
channel (10 -> 2) = 100
channel (10 -> 3) = 0
`;

/** Returns the verdict on an output and all violations. */
function checkOutput(output: string, script = SCRIPT) {
  const lines = courseOf(snapshotBank)!.readOutput({ file: 'script.txt', text: script }, [
    { file: 'output.txt', text: output },
  ]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'output.txt');
  const checks = runCheckers(history, history.header.checks);
  const violations = checks.flatMap((check) =>
    check.violations.map(({ rule, summary }) => `${check.checker}/${rule}: ${summary}`),
  );
  return { verdict: concludeRun(checks, history.header.checks, history).verdict, violations };
}

function violationsAfter(change: (output: string) => string): string[] {
  const { verdict, violations } = checkOutput(change(PRINTED));
  expect(verdict).toBe('fail');
  return violations;
}

test("accepts the assignment's format with either arrow, and ignores blank lines", () => {
  expect(checkOutput(PRINTED)).toEqual({ verdict: 'pass', violations: [] });
  expect(checkOutput(PRINTED.replaceAll('->', '→').replaceAll('\n', '\r\n\r\n'))).toEqual({
    verdict: 'pass',
    violations: [],
  });
});

describe('rejects an output with', () => {
  test('a total that is off by one transfer', () => {
    expect(violationsAfter((output) => output.replace('(10 -> 2) = 100', '(10 -> 2) = 0'))).toEqual([
      'snapshot-consistency/script-channel: the printed snapshot adds up to 1500 instead of 1600, so money was lost in it (output lines 6 to 16). First error: the snapshot has amount 0 for the channel from node-10 to node-2. The amount in flight across the cut was 100.',
    ]);
  });

  test('a duplicate or missing channel', () => {
    expect(violationsAfter((output) => output.replace('(3 -> 10)', '(3 -> 2)'))).toEqual([
      'protocol/misprint: channel (3 -> 2) is listed twice.',
      'protocol/misprint: channel (3 -> 10) is missing from the printed snapshot.',
    ]);
    expect(violationsAfter((output) => output.replace('channel (10 -> 3) = 0\n', ''))).toEqual([
      'protocol/misprint: channel (10 -> 3) is missing from the printed snapshot.',
    ]);
  });

  test('nodes that are not in ascending order', () => {
    expect(
      violationsAfter((output) =>
        output.replace('node 10 = 1100\n', '').replace('node 2 =', 'node 10 = 1100\nnode 2 ='),
      ),
    ).toEqual([
      'protocol/misprint: node 10 is listed before node 2: nodes must be in ascending order.',
      'protocol/misprint: node 10 is listed before node 3: nodes must be in ascending order.',
    ]);
  });

  test('the balance at collection time instead of the recorded one', () => {
    expect(violationsAfter((output) => output.replace('node 2 = 300', 'node 2 = 150'))).toEqual([
      'snapshot-consistency/script-state: the printed snapshot adds up to 1450 instead of 1600, so money was lost in it (output lines 6 to 16). First error: the snapshot has balance 150 for node-2. Expected 300, its balance when it recorded its state. Likely cause: node-2 returned its current balance instead of the recorded one.',
    ]);
  });

  test('a marker that is sent before the state is recorded, or that overtakes a transfer', () => {
    // Node 10 forwarded the marker and consumed another transfer before it recorded its state.
    expect(
      violationsAfter((output) =>
        output.replace('node 10 = 1100', 'node 10 = 1200').replace('(10 -> 2) = 100', '(10 -> 2) = 0'),
      ),
    ).toEqual([
      'snapshot-consistency/script-channel: the snapshot has amount 0 for the channel from node-10 to node-2. The amount in flight across the cut was 100.',
      'snapshot-consistency/script-state: the snapshot has balance 1200 for node-10. Expected 1100, its balance when it recorded its state.',
    ]);
    expect(
      violationsAfter((output) =>
        output.replace('2 Transfer 400\n2 SnapshotToken -1', '2 SnapshotToken -1\n2 Transfer 400'),
      ),
    ).toEqual([
      'snapshot-consistency/script-receipt: node-10 received SnapshotToken from node-2, but the next message in the channel was Transfer 400 from node-2. Cause: the message overtook an earlier one.',
    ]);
  });

  test('an extra line or a missing line', () => {
    expect(violationsAfter((output) => output.replace('---Node states', '10 Transfer 100\n---Node states'))).toEqual([
      'protocol/misprint: expected "---Node states", found "10 Transfer 100": ReceiveAll, CollectState and successful sends print nothing.',
    ]);
    expect(violationsAfter((output) => output.replace('Started by Node 2\n', ''))).toEqual([
      'protocol/misprint: BeginSnapshot must print "Started by Node 2", but the output has no such line.',
    ]);
    expect(violationsAfter((output) => output.replace('Started', '2 Transfer 400\nStarted'))).toContain(
      'protocol/misprint: expected "Started by Node 2", found "2 Transfer 400": ReceiveAll, CollectState and successful sends print nothing.',
    );
    expect(violationsAfter((output) => output.replace('ERR_SEND\n', ''))).toEqual([
      'snapshot-consistency/script-refusal: the send of 101 from node-3 to node-2 was applied, but node-3 held only 100.',
    ]);
  });
});

test.each([
  ['a refusal after a silent command', 'Send 1 2 3\nReceiveAll\nSend 1 2 50', 'ERR_SEND'],
  ['a Receive on an empty channel', 'Receive 1\nReceive 2 1\nSend 1 2 3\nReceive 2', '1 Transfer 3'],
  [
    'empty channels after a second ReceiveAll',
    'BeginSnapshot 2\nReceiveAll\nSend 1 2 3\nReceiveAll',
    'Started by Node 2',
  ],
])('accepts %s', (_what, commands, printed) => {
  const beginsSnapshot = commands.includes('Begin');
  const script = `StartMaster\nCreateNode 1 10\nCreateNode 2 10\n${commands}\n${beginsSnapshot ? '' : 'BeginSnapshot 1\n'}ReceiveAll\nCollectState\nCreateNode 3 5\nPrintSnapshot\n`;
  const states: Record<string, string> = {
    ERR_SEND: 'node 1 = 7\nnode 2 = 13',
    '1 Transfer 3': 'node 1 = 7\nnode 2 = 13',
    'Started by Node 2': 'node 1 = 10\nnode 2 = 10',
  };
  const channels = 'channel (1 -> 2) = 0\nchannel (2 -> 1) = 0';
  const output = `${printed}\n${beginsSnapshot ? '' : 'Started by Node 1\n'}---Node states\n${states[printed]}\n---Channel states\n${channels}\n`;
  expect(checkOutput(output, script)).toEqual({ verdict: 'pass', violations: [] });
});

test.each([
  [
    'prints nothing',
    'Send 1 2 3\nReceiveAll',
    '',
    'there is nothing to check: no collected snapshot, no receipt and no refusal',
  ],
  [
    'begins a snapshot but does not print it',
    'Send 1 2 3\nReceive 2\nBeginSnapshot 1',
    '1 Transfer 3\nStarted by Node 1\n',
    'no snapshot was collected, so only receipts and refusals were checked',
  ],
])(
  'a script that %s does not exercise the snapshot check, and the reason is reported',
  (_what, commands, output, why) => {
    const text = `StartMaster\nCreateNode 1 10\nCreateNode 2 10\n${commands}\nKillAll\n`;
    const lines = courseOf(snapshotBank)!.readOutput({ file: 'script.txt', text }, [
      { file: 'output.txt', text: output },
    ]);
    const history = parseHistory(Buffer.from(lines.join('\n')), 'output.txt');
    const verdict = runCheckers(history, history.header.checks).find(
      ({ checker }) => checker === 'snapshot-consistency',
    )!;
    expect([verdict.reason, verdict.violations, verdict.coverage.unjudged]).toEqual([
      'vacuous',
      [],
      [{ rule: 'script-cut', reason: 'vacuous', why }],
    ]);
  },
);

test('an empty output is an error with file and line', () => {
  expect(() => checkOutput('\n')).toThrow('output.txt:1: the output is empty');
});

test('ignores echoed commands, with or without a prompt, and server log lines', () => {
  const script = 'StartMaster\nCreateNode 1 10\nCreateNode 2 10\nSend 1 2 3\nReceive 2 1\nKillAll\n';
  const output = (amount: number) =>
    `Master is up\n> Send 1 2 3\n5: receive 2 1\n2024-01-02 10:00 node 2 took it\n1 Transfer ${amount}\nGoodbye\n`;
  expect(checkOutput(output(3), script).violations).toEqual([]);
  expect(checkOutput(output(4), script).verdict).toBe('fail');
});

test("accepts the reference implementation's output for the assignment's example", () => {
  const golden = (file: string) => readFileSync(join(PACKAGE_ROOT, 'specs/snapshot-bank/golden', file), 'utf8');
  const input = { file: 'original-example.txt', text: golden('original-example.txt') };
  const lines = courseOf(snapshotBank)!.readOutput(input, [
    { file: 'original-example.out', text: golden('original-example.out') },
  ]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'original-example.out');
  expect(runCheckers(history, history.header.checks).map(({ checker, verdict }) => [checker, verdict])).toEqual([
    ['snapshot-consistency', 'pass'],
    ['protocol', 'unknown'],
  ]);
});

test.each(outputsCampaign.cases())('random scripts: %s', (name) => {
  for (let seed = 1; seed <= 4; seed++)
    expect({ seed, ...outputsCampaign.runSeed!(name)(seed) }).toMatchObject({ seed, asExpected: 1 });
});

describe('a debug line', () => {
  const lines = PRINTED.trimEnd().split('\n');
  const insertAt = (position: number) => lines.toSpliced(position, 0, 'observer has all states').join('\n');

  test.each([...lines.keys()])('before line %i leaves a right output passing, and a wrong one failing', (position) => {
    expect(checkOutput(insertAt(position))).toEqual({ verdict: 'pass', violations: [] });
    const { violations } = checkOutput(insertAt(position).replace('node 3 = 100', 'node 3 = 101'));
    expect(violations).toEqual(
      violationsAfter((output) => output.replace('node 3 = 100', 'node 3 = 101')).map(() =>
        expect.stringMatching(/^snapshot-consistency/),
      ),
    );
  });

  test('is quoted in a note', () => {
    const notes: string[] = [];
    const output = { file: 'output.txt', text: insertAt(5) };
    courseOf(snapshotBank)!.readOutput({ file: 'script.txt', text: SCRIPT }, [output], (note) => notes.push(note));
    expect(notes).toEqual(['ignored 1 line that no command prints, from line 6: "observer has all states"']);
  });

  test('does not stand in for a missing result', () => {
    expect(checkOutput(PRINTED.replace('Started by Node 2', 'observer has all states')).verdict).toBe('fail');
  });
});
