import { ISOLATION_LEVELS, type IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';
import { LOG_FORMATS } from '../../../src/history/logs/read-log.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { generateTransactions } from '../../generators/transactions/columns.js';
import { writeGeneratedEdn } from '../../generators/transactions/edn.js';
import type { GeneratorPlan } from '../../generators/transactions/generate.js';
import { writeGeneratedHistory } from '../../generators/transactions/jsonl.js';
import { type CampaignProblem, checkAndVerify, type VerifiedCheck } from './check-and-verify.js';
import { tallySeedChecks } from './tally.js';

/**
 * A generated log must keep its columns and its verdict when it is written as a Touchstone history or EDN and read
 * back.
 */
export function checkFormatRoundTrip(plan: GeneratorPlan): SeedTally {
  const log = generateTransactions(plan);
  const levels = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];
  const level = levels[plan.seed % levels.length]!;
  const expected = checkAndVerify(log, level, plan.seed);
  const outcomes: VerifiedCheck[] = [expected];
  const problems: CampaignProblem[] = [];
  for (const [format, read] of Object.entries(writeAndReadBack(plan))) {
    const subject = `${plan.profile} ${plan.model}, read from ${format},`;
    if ('unsupported' in read || serializeColumns(read) !== serializeColumns(log)) {
      problems.push({ category: 'round trip differs', summary: `${subject} differs from the generated log` });
      continue;
    }
    const outcome = checkAndVerify(read, level, plan.seed);
    outcomes.push(outcome);
    if (outcome.verdict === expected.verdict) continue;
    const summary = `${subject} at ${level}: ${outcome.verdict}, but the generated log gives ${expected.verdict}`;
    problems.push({ category: 'verdict differs', summary });
  }
  return tallySeedChecks(plan.seed, { outcomes, problems });
}

function writeAndReadBack(plan: GeneratorPlan): Record<string, ReturnType<typeof transactionsOf>> {
  const sink = memorySink();
  writeGeneratedHistory(plan, sink);
  let edn = '';
  if (plan.model !== 'versioned') writeGeneratedEdn(plan, (line) => void (edn += line));
  const written = { touchstone: sink.bytes(), ...(edn !== '' && { edn: Buffer.from(edn) }) };
  const read = Object.entries(written).map(([format, bytes]) => {
    const buffer = Buffer.concat([bytes, Buffer.of(0)]);
    const history = LOG_FORMATS[format]!.read({ name: 'generated', bytes: buffer, size: bytes.length }, {});
    return [format, transactionsOf(history)];
  });
  return Object.fromEntries(read);
}

/** Serializes the columns for comparison, with sessions renumbered in order of first appearance. */
function serializeColumns(log: Transactions): string {
  const numbers = new Map<number, number>();
  const session = Array.from(log.session, (s) => {
    if (!numbers.has(s)) numbers.set(s, numbers.size);
    return numbers.get(s);
  });
  const { keyName, valueName, enforcesSessionOrder, hasRealTime, ...columns } = log;
  return JSON.stringify({ ...columns, session }, (_, value) =>
    ArrayBuffer.isView(value) ? [...(value as Int32Array)] : value,
  );
}
