import type { History } from '../../../src/history/history.js';
import { OBJECT_KINDS, type ObjectKind, objectLogOf } from '../../../src/history/object-log.js';
import { traitsOf } from '../../../src/history/traits.js';
import { type Checker, checkByMethods, type Findings, type Method, safetyRules } from '../../base/checker.js';
import { unsupportedFindings } from '../../base/findings.js';
import { checkOpenBankOrder } from '../../engines/bank/linearization/check.js';
import { createModelMethod } from '../../engines/models/check.js';
import { linearizeWithModel } from '../../engines/models/linearize.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { checkBankOperations } from './bank.js';
import { checkMultiRegister } from './multi-register.js';
import { checkImportedObjects, checkRecordedObjects } from './objects.js';

/** The values of the `model` option, with their descriptions. */
export const OBJECT_MODELS = {
  bank: 'accounts with transfers and balance reads',
  register: 'registers with read, write and compare-and-set',
  map: 'strings by key, with get, put and append',
  'multi-register': 'transactions that read and write several registers',
  mutex: 'a lock that one client holds at a time',
  queue: 'a first-in, first-out queue',
};

const METHODS: readonly Method[] = [
  {
    evidence: "balances in a ledger's replies",
    applies: ({ header }, { model }) => isOpenBank(header) && (model ?? 'bank') === 'bank',
    check: (history, _options, timeLimit) => checkOpenBankOrder(history, timeLimit),
  },
  {
    evidence: 'transactions on registers, with the model `multi-register`',
    applies: (_history, { model }) => model === 'multi-register',
    check: (history, _options, timeLimit) => checkMultiRegister(history, linearizability, timeLimit),
  },
  {
    evidence: 'transfers and reads of any other bank, with the model `bank`',
    applies: (history, { model }) => objectLogOf(history) === undefined && model === 'bank',
    check: (history, _options, timeLimit) => checkBankOperations(history, timeLimit),
  },
  {
    evidence: "a user's operations on registers, maps, locks or queues, with their model",
    applies: (history, { model }) =>
      objectLogOf(history) === undefined &&
      traitsOf(history.header.spec).hasOwnOperations &&
      Object.hasOwn(OBJECT_KINDS, String(model)),
    check: (history, { model }, timeLimit) =>
      checkRecordedObjects(history, linearizability, model as ObjectKind, timeLimit),
  },
  {
    evidence: 'an imported log of such objects',
    applies: (history, { model }) => isImportedAs(history, model),
    check: (history, _options, timeLimit) => checkImportedObjects(history, objectLogOf(history)!, timeLimit),
  },
];

/**
 * Checks that a concurrent object behaves as if each operation took effect at one instant between its invocation and
 * its response (Herlihy and Wing 1990). It uses only the clients' requests and results.
 */
export const linearizability: Checker = {
  name: 'linearizability',
  says: 'operations have a sequential order that explains every result and respects real time',
  rules: safetyRules({
    'no-order': 'every operation takes effect at one instant between its invocation and its response',
    'reported-order':
      'if a bank reports positions or versions, that order respects real time and explains every result',
  }),
  needs: { operations: 'a completed operation' },
  evidence: 'the history recorded the results of client operations',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: { model: { description: 'the kind of object under test', enum: Object.keys(OBJECT_MODELS) } },
  },
  methods: METHODS,
  modelMethod: createModelMethod(() => linearizability, linearizeWithModel),
  check: checkByMethods(METHODS, explainWrongModel),
};

function isImportedAs(history: History, model: unknown): boolean {
  const log = objectLogOf(history);
  return log !== undefined && (model === undefined || model === log.kind);
}

function explainWrongModel(history: History, { model }: Record<string, unknown>): Findings {
  const log = objectLogOf(history);
  if (log !== undefined)
    return unsupportedFindings(linearizability, `the history has operations on a ${log.kind}, not on a ${model}`);
  const why = model === undefined ? 'no model was given' : `the history has no operations on a ${model}`;
  return unsupportedFindings(linearizability, `${why}; to check a bank, use the model "bank"`);
}
