import { AssignmentInputError } from '../../course/assignment.js';
import { parseTransferSets } from './input-parser.js';

const CLEAN = `Set Number,Transactions,Live Nodes
1,"(101, 102, 4)","[n1, n2, n3]"
,(101),
,F(n2),
2,"(1, 3001, 5)","[n1, n3]"
`;

const EXPECTED = [
  {
    name: '1',
    line: 2,
    live: [1, 2, 3],
    commands: [
      { kind: 'transfer', from: '101', to: '102', amount: 4, line: 2 },
      { kind: 'read', account: '101', mode: 'leader', line: 3 },
      { kind: 'fail', node: 2, line: 4 },
    ],
  },
  { name: '2', line: 5, live: [1, 3], commands: [{ kind: 'transfer', from: '1', to: '3001', amount: 5, line: 5 }] },
];

test.each<[string, (clean: string) => string]>([
  ["in the assignment's format", (clean) => clean],
  ['with CR LF line endings', (clean) => clean.replaceAll('\n', '\r\n')],
  ['with tabs', (clean) => clean.replace(/,(?=["([FSTL])|^,/gm, '\t')],
  ['with semicolons', (clean) => clean.replace(/,(?=["([FTL])|^,/gm, ';')],
  ['without quotes', (clean) => clean.replaceAll('"', '')],
  ['without spaces', (clean) => clean.replaceAll(', ', ',')],
  ['with the set number on every row', (clean) => clean.replace(/^,/gm, '1,')],
  ['with the lists on every row', (clean) => clean.replace(/^,(.*),$/gm, '1,$1,"[n1, n2, n3]"')],
  ['as pandas writes it', (clean) => clean.replace(/^(\d),/gm, '$1.0,').replace('4)', '4.0)')],
  [
    'as a German spreadsheet saves it',
    (clean) =>
      clean
        .replace(/,(?=["([FTL])|^,/gm, ';')
        .replace(/^(\d);/gm, '$1,0;')
        .replace('(101, 102, 4)', '(101; 102; 4,0)'),
  ],
  ['with nan and None in empty cells', (clean) => clean.replace(/^,/gm, 'nan,').replace(/,$/gm, ',None')],
  ['with bare node numbers', (clean) => clean.replace(/\[.*?\]/g, (list) => list.replaceAll('n', ''))],
])('parses an input %s', (_, change) => expect(parseTransferSets(change(CLEAN), 'input.csv')).toEqual(EXPECTED));

test.each([
  ['a title', 'Tests of week 3,,\n,,\n'],
  ['a second heading', 'Set,Transactions,Nodes\n'],
  ["Excel's separator line", 'sep=,\n'],
])('skips %s above the heading', (_, top) => {
  const commands = parseTransferSets(top + CLEAN, 'input.csv').flatMap((set) => set.commands);
  expect(commands.map(({ line }) => line - top.split('\n').length + 1)).toEqual([2, 3, 4, 5]);
});

test('parses a cell that spans two lines', () => {
  expect(parseTransferSets('1,"(1, 2,\n3)","[n1,\n n2]"\n,(4)', 'input.csv')).toMatchObject([
    {
      live: [1, 2],
      commands: [
        { amount: 3, line: 1 },
        { account: '4', line: 4 },
      ],
    },
  ]);
});

test('parses an input with contact servers and no heading', () => {
  const [set] = parseTransferSets('1,"(1, 2, 3)","[S1, S2, S4, S5, S7]","[S2, S5, S7]"\n', 'input.csv');
  expect(set).toMatchObject({ live: [1, 2, 4, 5, 7], contacts: [2, 5, 7] });
});

test("parses the commands of the assignment's interactive prompt", () => {
  const [set] = parseTransferSets(
    'send 1 2 3\nbalance 1\nprintbalance 1\nPrintStatus(4)\nprintdb\nquit\nsend 3 4 5\n',
    'typed',
  );
  expect(set!.commands.map(({ line: _, ...command }) => command)).toEqual([
    { kind: 'transfer', from: '1', to: '2', amount: 3 },
    { kind: 'read', account: '1', mode: 'leader' },
    { kind: 'print', what: 'PrintBalance(1)' },
    { kind: 'print', what: 'PrintStatus(4)' },
    { kind: 'print', what: 'PrintDB' },
  ]);
});

test('parses read modes, and letters as account names', () => {
  const [set] = parseTransferSets('1,"(A, J, 3, linearizable)",[]\n,"(B, eventual)"\n,"(C, ryw)"\n,LF\n', 'input.csv');
  expect(set!.live).toBeUndefined();
  expect(set!.commands).toMatchObject([
    { from: '1', to: '10', amount: 3 },
    { account: '2', mode: 'eventual' },
    { account: '3', mode: 'own-writes' },
    { kind: 'fail', node: 'leader' },
  ]);
});

test.each<[string, string]>([
  ['1,"(1, 2)",', 'input.csv:1: (1, 2): the amount is missing'],
  [
    '1,"(1, 2, 1234567890123456)",',
    'input.csv:1: invalid amount "1234567890123456": too large; expected at most 15 digits',
  ],
  ['1,"(1, 2, x)",', 'input.csv:1: invalid amount "x": expected an integer'],
  ['1,"(1, 2, 3)",\n,"(1, 2, 3, 4, 5)",', 'input.csv:2: (1, 2, 3, 4, 5) is a transfer to two receivers'],
  ['1,"(1, 2, 3)",\n,"(1, 2, 3"', 'input.csv:2: cannot parse "(1, 2, 3""'],
  ['1,"(1, 2, 3)",\n,printbalence 3,', 'did you mean printbalance?'],
  ['1,"(1, 2, 3,5)",', 'input.csv:1: (1, 2, 3, 5) has four numbers: amounts must be integers'],
  ['1,(1),\n#REF!,"(1, 2, 3)",', 'input.csv:2: the cell contains the spreadsheet error #REF!'],
  ['1,F(x),', 'invalid node "x": expected n1, n2 and so on'],
  ['1,"(1, 2, 3)",[n1],\n,"(1, 2, 3)",[n2]', 'input.csv:2: the live nodes change in the middle of set 1'],
  ['1,"(1, 2, 3)",[S1],[S1],[S2]', 'the third list names Byzantine servers'],
  ['', 'the input has no transfers'],
])('rejects %j', (text, why) => {
  const read = () => parseTransferSets(text, 'input.csv');
  expect(read).toThrow(AssignmentInputError);
  expect(read).toThrow(why);
});

test.each([
  ['Satz;Transaktionen;Aktive Knoten\n1;(1, 2, 3);[n1, n2, n3]', 1],
  ['id\ttransactions\tlive\n1\t(1, 2, 3)\t[n1, n2, n3]', 1],
  ['1,"(1, 2, 3)",[n1]\n,PrintDB,PrintView', 3],
  ['PrintDB,PrintView\n1,"(1, 2, 3)"', 3],
])('distinguishes a heading in any language from commands: %s', (text, commands) => {
  expect(parseTransferSets(text, 'input.csv').flatMap((set) => set.commands)).toHaveLength(commands);
});

test.each(['PrintReshard,ExecuteReshard', 'printreshard()\nexecutereshard()', 'EXECUTERESHARD;PRINTRESHARD'])(
  'parses the resharding commands in %j',
  (text) => {
    const commands = parseTransferSets(text, 'input.csv')[0]!.commands.map(({ line: _, ...command }) => command);
    expect(commands).toHaveLength(2);
    expect(commands).toEqual(expect.arrayContaining([{ kind: 'print', what: 'PrintReshard' }, { kind: 'reshard' }]));
  },
);

test('counts neither headings nor comments toward the row limit', () => {
  const text = `Set,Transactions\n# a comment\n${',"(1, 2, 3)"\n'.repeat(20)}`;
  expect(parseTransferSets(text, 'input.csv', 20)[0]!.commands).toHaveLength(20);
  expect(() => parseTransferSets(text, 'input.csv', 19)).toThrow('input.csv:22: the input has more than 19 rows');
  expect(() => parseTransferSets(text, 'input.csv', 3)).toThrow('input.csv:6: the input has more than 3 rows');
});

test.each(['GetPerformance', 'getperformance()'])('reads %s as Performance', (name) => {
  expect(parseTransferSets(`${CLEAN},${name},`, 'x.csv')).toEqual(parseTransferSets(`${CLEAN},Performance,`, 'x.csv'));
});
