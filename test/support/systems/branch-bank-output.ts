import { concludeRun } from '../../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { branchBank } from '../../../src/banks/branch-bank/system.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';
import { parseHistory } from '../../../src/history/io/read.js';

/** Checks an output against an input. Returns the verdict and all violations. */
export function checkBranchOutput(input: unknown[], output: unknown[]) {
  const { verdict, violations } = checkBranchOutputByChecker(input, output);
  return { verdict, violations };
}

/** Like `checkBranchOutput`, but also returns each checker's verdict. */
export function checkBranchOutputByChecker(input: unknown[], output: unknown[]) {
  const lines = courseOf(branchBank)!.readOutput({ file: 'input.json', text: JSON.stringify(input) }, [
    { file: 'output.json', text: JSON.stringify(output) },
  ]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'output.json');
  const checks = runCheckers(history, history.header.checks);
  const violations = checks.flatMap((c) => c.violations.map(({ rule, summary }) => `${c.checker}/${rule}: ${summary}`));
  const byChecker = Object.fromEntries(checks.map(({ checker, verdict }) => [checker, verdict]));
  return { verdict: concludeRun(checks, history.header.checks, history).verdict, byChecker, violations };
}
