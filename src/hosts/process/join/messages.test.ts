import { parseJoinAnswer, parseJoinHello, parseMachineCommand, parseMachineReport } from './messages.js';

const bytes = (value: unknown) => Buffer.from(JSON.stringify(value));

test('commands, paths and environments in a message are dropped', () => {
  const extra = { command: ['sh'], folder: '/', environment: { PATH: '/' } };
  expect(parseMachineCommand(bytes({ type: 'start', incarnation: 2, ...extra }))).toEqual({
    type: 'start',
    incarnation: 2,
  });
  expect(parseJoinAnswer(bytes({ system: 'paxos-bank', ...extra }))).toEqual({ system: 'paxos-bank' });
  expect(parseJoinAnswer(bytes({ system: 'paxos-bank', mutant: '../x' }))).toBeUndefined();
  expect(parseMachineCommand(bytes({ type: 'start', incarnation: '../x' }))).toBeUndefined();
});

test('a machine name must be a plain word', () => {
  expect(parseJoinHello(bytes({ secret: 's', machine: '\u001b[2J' }))?.machine).toBe('an unnamed machine');
});

test.each(['', '{', 'null', '[]', '7', '{"type":"exec"}', '{"refused":"constructor"}'])('%j is malformed', (text) => {
  for (const parse of [parseJoinHello, parseJoinAnswer, parseMachineCommand, parseMachineReport])
    expect(parse(Buffer.from(text))).toBeUndefined();
});
