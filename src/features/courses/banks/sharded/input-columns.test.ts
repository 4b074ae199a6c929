import { parseTransferSets } from './input-parser.js';

const HEADING = 'Set Number,Transactions,Live Nodes';
const parse = (text: string) => parseTransferSets(text, 'input.csv').flatMap(({ commands }) => commands);
const withNote = (heading: string, note: string) => `${heading}\n1,"(41, 42, 4)","[n1, n2]",${note}\n,(41),,\n`;
const COMMANDS = [
  { kind: 'transfer', from: '41', to: '42', amount: 4 },
  { kind: 'read', account: '41' },
];

test.each([
  '1,"(41, 42, 4)","[n1, n2]"\n,-41,',
  '1;(41, 42, 4);[n1, n2];;\n;;;;\n;-41,00;;;',
  '1\t(41, 42, 4)\t[n1, n2]\n\t−41\t',
  '"1","(41, 42, 4)","[n1, n2]"\n"","-41",""',
  'Set 1,“(41, 42, 4)”,“[n1, n2]”\n,(41),',
  `1,"('41', '42', 4)","['n1', 'n2']"\n,(41),`,
  'Set,"Transactions (sender, receiver, amount)",Live\n1,"(41, 42, 4)",\n,(41),',
  `${HEADING}\n1,"(41, 42, 4)",\n${HEADING}\n2,(41),`,
  'Set,Description,Transactions\n1,a first transfer,"(41, 42, 4)"\n,PrintDB would show 6,(41)',
  'Satz;Befehl;Knoten;Punkte\n1;(41, 42, 4);[n1];2,5\n;(41);;gut, oder?',
  '1,"(41, 42, 4)",checked\n,(41),# the read',
])('parses %j', (text) => expect(parse(text)).toMatchObject(COMMANDS));

const NOTES = [
  'checked',
  'fail',
  'balance too low',
  'n3 is down (no quorum), so it waits',
  '"expect 41=6, 42=14"',
  '"say ""ok"""',
  '"two lines,\nthe second (open"',
  'performance test',
];

describe.each([HEADING, `${HEADING},Note`, `${HEADING},Why`, '# no heading'])('below %j', (heading) => {
  test.each(NOTES)('ignores the note %j', (note) => {
    const commands = parse(withNote(heading, note));
    expect(commands).toMatchObject(COMMANDS);
    expect(commands[1]!.line).toBe(2 + note.split('\n').length);
  });
});

test.each(['"(1, 2, 3)"', 'PrintDB', 'Balance(41) = 6', '-41'])('ignores %j in a column of notes', (note) =>
  expect(parse(withNote(`${HEADING},Expected`, note))).toMatchObject(COMMANDS),
);

test.each(['PrintDBB', 'prntdb', '"(1, 2, 3"', '"1, 2, 3"', 'F(x)', '"then (1, 2, 3) again"', '"n1, n2"', '#REF!'])(
  'rejects %j in a column without a heading',
  (cell) => expect(() => parse(withNote(HEADING, cell))).toThrow('input.csv:2: '),
);

test.each([
  [`${HEADING}\n,prnt db,\n1,"(1, 2, 3)",`, 2],
  ['1,send 1 2 3,\n,oops,\n,"(1, 2, 3)",', 2],
  [`${HEADING}\n1,"(1, 2, 3)",all but n3`, 2],
  [`${HEADING},Note\n1,"(1, 2, 3)",\n,checked,,`, 3],
  [`${HEADING},Befehl\n1,"(1, 2, 3)",,PrintDBB`, 2],
])('does not skip the unreadable cell in %j', (text, line) => expect(() => parse(text)).toThrow(`input.csv:${line}: `));
