import { SYSTEMS } from '../../../src/banks/registry.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';

/** The print commands of each system. */
const PRINT_COMMANDS: Record<string, string[]> = {
  'branch-bank': ['phase 1', 'phase 2', 'phase 3'],
  'mutex-ledger': ['blockchain', 'balance table', 'message log'],
  'paxos-bank': ['PrintBalance(1)', 'PrintDB', 'PrintView', 'PrintLog', 'PrintStatus(1)', 'Performance'],
  'shard-bank': ['PrintBalance(1)', 'PrintDatastore'],
  'snapshot-bank': ['snapshot'],
};

test.each(Object.values(SYSTEMS).filter((one) => courseOf(one) !== undefined))(
  '$name: the printer tolerates events and replies with missing fields, which user nodes may send',
  (system) => {
    const nodes = ['n1', 'n2'];
    for (const command of PRINT_COMMANDS[system.name]!) {
      const original = { phase: 2, customers: [1], branches: [1, 2] };
      const config = system.configure(system.name === 'branch-bank' ? { original } : {}, nodes);
      const printer = courseOf(system)!.createPrinter(config, nodes);
      printer.onStart();
      for (const k of Object.keys(system.spec.events)) {
        for (const body of ['{}', '{"channels":[null]}'])
          printer.onEvent({ v: 'node', k, node: 'n1', life: 1, seq: 1, body });
      }
      for (const operation of Object.keys(system.operations)) {
        for (const result of ['applied', 'refused', 'read', 'received', 'collected']) {
          for (const extraFields of [{}, { legs: [null] }, { snapshot: 's', channels: [null] }]) {
            const request = { client: 'c1', at: 'n1', operation, arguments: {} };
            expect(Array.isArray(printer.onReply(request, { result: { result, ...extraFields } }))).toBe(true);
          }
        }
      }
      expect(
        printer
          .finalOutput(new Map())
          .concat(printer.print(command))
          .every((line) => typeof line === 'string'),
      ).toBe(true);
    }
  },
);
