import { createSnapshotPrinter } from './printer.js';

const nodes = ['n1', 'n2', 'n3'];
const config = { balances: { n1: 0, n2: 0, n3: 0 }, manual: true, late: nodes, labels: { n1: 0, n2: 2, n3: 10 } };

function request(at: string, operation: string) {
  return { at, operation, arguments: {} };
}

test('prints only refused sends, received messages and the start of a snapshot', () => {
  const printer = createSnapshotPrinter(config, nodes);
  const lines = [
    printer.onStart(),
    printer.onReply(request('n1', 'create'), { result: { result: 'created' } }),
    printer.onReply(request('n1', 'send'), { result: { result: 'applied', balance: 3 } }),
    printer.onReply(request('n1', 'send'), { result: { result: 'refused', balance: 3 } }),
    printer.onReply(request('n1', 'receive'), { result: { from: 'n3', message: 'Transfer', amount: 300 } }),
    printer.onReply(request('n1', 'receive'), { result: { from: 'n2', message: 'SnapshotToken', snapshot: 's1' } }),
    printer.onReply(request('n1', 'receive'), { why: 'no message is waiting' }),
    printer.onReply(request('n3', 'snapshot'), { result: { result: 'begun', snapshot: 's1' } }),
    printer.onReply(request('n1', 'receiveAll'), { result: { result: 'received' } }),
    printer.finalOutput(new Map()),
  ];
  expect(lines).toEqual([
    [],
    [],
    [],
    ['ERR_SEND'],
    ['10 Transfer 300'],
    ['2 SnapshotToken -1'],
    [],
    ['Started by Node 10'],
    [],
    [],
  ]);
});

test('prints a snapshot sorted by node number, including empty channels', () => {
  const printer = createSnapshotPrinter(config, nodes);
  const collect = (at: string, snapshot: string, balance: number, channels: Record<string, number>) =>
    printer.onReply(request(at, 'collect'), {
      result: { snapshot, balance, channels: Object.entries(channels).map(([from, amount]) => ({ from, amount })) },
    });
  expect(collect('n3', 's1', 5, { n1: 0, n2: 7 })).toEqual([]);
  collect('n1', 's1', 1, { n2: 2, n3: 3 });
  collect('n2', 's1', 4, { n1: 6, n3: 0 });
  expect(printer.print('snapshot')).toEqual([
    '---Node states',
    'node 0 = 1',
    'node 2 = 4',
    'node 10 = 5',
    '---Channel states',
    'channel (0 -> 2) = 6',
    'channel (0 -> 10) = 0',
    'channel (2 -> 0) = 2',
    'channel (2 -> 10) = 7',
    'channel (10 -> 0) = 3',
    'channel (10 -> 2) = 0',
  ]);
  collect('n2', 's2', 9, { n3: 8 });
  expect(printer.print('snapshot')).toEqual([
    '---Node states',
    'node 2 = 9',
    '---Channel states',
    'channel (10 -> 2) = 8',
  ]);
});
