import type { CustomModel } from '../../checkers/base/user-model.js';
import type { TimedOp } from '../../checkers/engines/order/model.js';
import { linearizability } from '../../checkers/more/linearizability/checker.js';
import { runChecker } from '../../checkers/verdict/run-checker.js';
import { importOperations } from '../../src/api/histories.js';
import { adaptCustomModel } from '../../src/app/check-selection.js';
import { findLinearizationFlaw } from '../../src/features/logs/verify/linearization/verify.js';
import { createSeedTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import type { LinearizationCertificate } from '../../src/history/certificate.js';
import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';
import { generateObjectLog, type ObjectLogLine } from '../generators/linearizability/object-logs.js';
import {
  type PlainObject,
  plainBank,
  plainMap,
  plainMultiRegister,
  plainMutex,
  plainQueue,
  plainRegister,
} from '../generators/linearizability/plain-objects.js';
import { isLinearizableByBruteForce } from '../support/linearizability/brute-force.js';
import type { Campaign } from './campaign.js';

interface ModelCase {
  /** A built-in model, or `custom` to pass the plain object as a user's model. */
  model: string;
  object: PlainObject;
  /** Checks with `--preloaded`. The list must have every initial state that the logs can tell apart. */
  freeStarts?: readonly unknown[];
}

const SMALL_VALUES = [null, 0, 1, 2];

const MODEL_CASES: Readonly<Record<string, ModelCase>> = {
  register: { model: 'register', object: plainRegister(3) },
  'register-unique': { model: 'register', object: plainRegister() },
  'register-preloaded': { model: 'register', object: plainRegister(3), freeStarts: SMALL_VALUES },
  map: { model: 'map', object: plainMap(2) },
  'map-repeats': { model: 'map', object: plainMap(1, ['a', 'b', 'ab']) },
  mutex: { model: 'mutex', object: plainMutex },
  queue: { model: 'queue', object: plainQueue() },
  'queue-repeats': { model: 'queue', object: plainQueue(2) },
  bank: { model: 'bank', object: plainBank(3, 2, 3) },
  'multi-register': { model: 'multi-register', object: plainMultiRegister(3, 2) },
  'multi-register-preloaded': {
    model: 'multi-register',
    object: plainMultiRegister(2, 2),
    freeStarts: SMALL_VALUES.flatMap((first) => SMALL_VALUES.map((second) => ({ 0: first, 1: second }))),
  },
  custom: { model: 'custom', object: plainRegister(3) },
};

const WRONG = 'linearizability/wrong';
const VALID_SUFFIX = '/valid';

/** Checks whole logs, so the importer, every search and the verifier are all under test. */
export const linearizabilityCampaign: Campaign = {
  description: 'linearizability verdicts agree with brute force on tiny logs, and longer valid logs are never refuted',
  seeds: 42_000,
  seedsFor: (name, seeds) => (name.endsWith(VALID_SUFFIX) ? Math.ceil(seeds / 50) : seeds),
  shortCase: { name: 'queue', seeds: 200 },
  cases: () => Object.keys(MODEL_CASES).flatMap((name) => [name, name + VALID_SUFFIX]),
  runSeed: (name) => (seed) => runCase(MODEL_CASES[name.replace(VALID_SUFFIX, '')], name.endsWith(VALID_SUFFIX), seed),
  findProblems(name, { rules, runs, unknown, undecided, counts = {} }) {
    const wrong = rules[WRONG];
    if (wrong !== undefined) return [`${name}: seed ${wrong.seeds[0]}: ${wrong.summary}`];
    // In some tiny logs, no operation succeeds. They are rightly unknown.
    const unexplained = unknown - (undecided.vacuous?.runs ?? 0);
    if (unexplained > runs / 100 + 2) return [`${name}: ${unexplained} of ${runs} logs are undecided`];
    const isOneSided = !name.endsWith(VALID_SUFFIX) && runs >= 200 && !(counts.pass > 0 && counts.fail > 0);
    return isOneSided ? [`${name}: the logs do not include both passes and violations`] : [];
  },
  summarize(tallies) {
    const figures: Record<string, number> = {};
    for (const { counts = {} } of tallies.values())
      for (const [name, count] of Object.entries(counts)) figures[name] = (figures[name] ?? 0) + count;
    return { problems: [], figures: { totals: figures } };
  },
};

function runCase({ model, object, freeStarts }: ModelCase, isValid: boolean, seed: number): SeedTally {
  const random = randomSequence(keyedRandom(seed, 'plan', 'linearizability'));
  const between = (min: number, max: number) => integerIn(random(), min, max);
  const initial = freeStarts === undefined ? object.initial : freeStarts[between(0, freeStarts.length - 1)];
  const plan = {
    object: { ...object, initial },
    clients: between(2, 5),
    operations: isValid ? between(20, 80) : between(3, 9),
    infoRate: between(0, 3) / (isValid ? 30 : 10),
    // A bank log states its initial balances with a first read.
    script: model === 'bank' ? [{ at: 0, f: 'read', value: null }] : [],
  };
  const lines = [...generateObjectLog(plan, seed)];
  if (!isValid) corruptLog(lines, 2 * plan.script.length, between);
  const expected = isValid || isLinearizableLog(lines, object, freeStarts ?? [initial]) ? 'pass' : 'fail';

  const history = importOperations(lines, { model, preloaded: freeStarts !== undefined, nilReads: 'absent' });
  const result =
    model === 'custom'
      ? runChecker(adaptCustomModel(toCustomModel(object), 'the model'), history)
      : runChecker(linearizability, history, { model });
  const certificate = result.certificate as LinearizationCertificate | undefined;
  const flaw = certificate && findLinearizationFlaw(certificate, history);

  const tally = createSeedTally();
  tally.runs = 1;
  const outcome = result.verdict === 'unknown' ? `unknown (${result.reason})` : result.verdict;
  tally.counts = { [outcome]: 1, certificates: Number(certificate !== undefined) };
  const finding = (summary: string) => ({ runs: 1, seeds: [seed], summary });
  if (result.verdict === 'unknown') {
    tally.unknown = 1;
    tally.undecided[result.reason!] = finding(result.why!);
  } else if (result.verdict === expected && flaw === undefined) tally.pass = 1;
  else {
    const because =
      flaw === undefined ? `expected ${expected}, but got ${result.verdict}` : `invalid certificate: ${flaw}`;
    tally.rules[WRONG] = finding(because);
    tally.firstNonPass = { seed, because };
  }
  return tally;
}

/** Swaps the outcome of some operations between `ok` and `fail`, and gives some reads the result of another read. */
function corruptLog(lines: ObjectLogLine[], from: number, between: (min: number, max: number) => number): void {
  const isRead = ({ f }: ObjectLogLine) => ['read', 'get', 'dequeue'].includes(f);
  const results = lines.filter((line) => line.type === 'ok' && isRead(line)).map(({ value }) => value);
  for (const line of lines.slice(from)) {
    if (line.type === 'invoke' || line.type === 'info' || between(0, 4) > 0) continue;
    if (isRead(line)) line.value = results[between(0, results.length - 1)];
    else line.type = line.type === 'ok' ? 'fail' : 'ok';
  }
}

/** The next state, if the request can succeed with this output. An undefined output matches any. */
function stepPlainObject(
  object: PlainObject,
  state: unknown,
  request: Pick<ObjectLogLine, 'f' | 'value'>,
  output: unknown,
): unknown[] {
  const response = object.apply(state, request);
  const matches = output === undefined || JSON.stringify(output) === JSON.stringify(response.value);
  return response.type === 'ok' && matches ? [response.state] : [];
}

function toCustomModel(object: PlainObject): CustomModel {
  return {
    init: () => object.initial,
    step(state, input, output) {
      const next = stepPlainObject(object, state, input, output);
      return [next.length > 0, next[0]];
    },
  };
}

function isLinearizableLog(
  lines: readonly ObjectLogLine[],
  object: PlainObject,
  initialStates: readonly unknown[],
): boolean {
  type Call = { request: ObjectLogLine; output?: unknown };
  const tasks = lines.flatMap((request, invoke): TimedOp<Call>[] => {
    if (request.type !== 'invoke') return [];
    const end = lines.findIndex(({ process }, index) => index > invoke && process === request.process);
    const { type, value: output } = lines[end];
    if (type === 'fail') return [];
    return [{ operation: invoke, invoke, ...(type === 'ok' ? { op: { request, output }, end } : { op: { request } }) }];
  });
  const step = (state: unknown, { request, output }: Call) => stepPlainObject(object, state, request, output);
  return isLinearizableByBruteForce({ initialStates, step }, tasks);
}
