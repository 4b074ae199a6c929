import type { Scenario } from '../../../scenario/scenario.js';
import { ddminAsync } from '../../../support/ddmin.js';
import { courseOf } from '../../courses/banks/courses.js';
import type { InputGenerator } from '../../courses/course/assignment.js';
import { programOf } from '../../courses/program/section.js';
import { minimizeStalls, reduceStalls } from './stalls.js';
import type { ShrinkPass, ShrinkStrategy } from './strategy.js';

/** Returns the strategy for a whole program. It removes stalls, and the lines of an input that the user did not write. */
export function createProgramStrategy(scenario: Scenario): ShrinkStrategy {
  const { isGenerated, input } = programOf(scenario)!;
  const inputPasses = isGenerated ? [createInputPass(input.text, courseOf(scenario.definition)!.inputGenerator!)] : [];
  return {
    guess: (whole, _run, tester) => tester.search(whole, 0),
    passes: [(candidate, tester) => reduceStalls(candidate, tester, 0), ...inputPasses, minimizeStalls],
    remembersResults: true,
    alwaysShortensWaits: false,
  };
}

/** Every input that it tries is repaired, because a correct program may also fail on one that the assignment leaves open. */
function createInputPass(text: string, { repair }: InputGenerator): ShrinkPass {
  return async (candidate, tester) => {
    let best = { ...candidate, input: text };
    await ddminAsync(text.trimEnd().split('\n'), async (lines) => {
      const input = repair(lines);
      if (input === undefined || input.length > best.input.length) return false;
      const smaller = { ...candidate, input };
      if (input !== best.input && !(await tester.fails(smaller))) return false;
      best = smaller;
      return true;
    });
    return best;
  };
}
