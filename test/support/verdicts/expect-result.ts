import { isBlocking, type ObligationKind } from '../../../checkers/base/obligation.js';
import { probeProgram, testUnlessMissing } from '../external-programs.js';
import { probeNativeLink } from '../native-link.js';
import { type CommandResult, hasJunitProblem, inProject, type Project, runProject } from './project.js';

/** A `note` is open but not required. `fragment` is a part of the reason. */
type ExpectedObligation = [
  state: 'violated' | 'open' | 'note',
  kind: ObligationKind,
  source: string,
  fragment?: string,
];

export interface VerdictCase {
  project: Project;
  /** Its state implies the exit code. */
  has: ExpectedObligation;
  /** A variant without the problem, which must pass. */
  healthy?: Project;
}

const EXIT_CODES = { note: 0, violated: 1, open: 3 };

export function expectObligation(
  result: CommandResult,
  [state, kind, source, fragment = '']: ExpectedObligation,
): void {
  expect(result.obligations.filter((one) => one.state !== 'met')).toContainEqual({
    kind,
    source,
    state: state === 'note' ? 'open' : state,
    required: state !== 'note',
    what: expect.any(String),
    why: expect.stringContaining(fragment),
  });
  expect(result.code).toBe(EXIT_CODES[state]);
  expect(hasJunitProblem(result)).toBe(state !== 'note');
  if (state !== 'note') return;
  expect(result.output.replace(/\s+/g, ' ')).toContain(fragment);
  expect(result.junit.replaceAll('&quot;', '"')).toContain(fragment);
}

/** Also expects a line for each open obligation, and the same result from `check`. */
export async function expectVerdictCase({ project, has, healthy }: VerdictCase): Promise<void> {
  await inProject(project, async ({ run, check }) => {
    const result = await run();
    expectObligation(result, has);
    for (const { source } of result.obligations.filter(isBlocking)) expect(source).toMatch(/^(scenario|system)\./);
    expect(summarize(await check(result.history))).toEqual(summarize(result));
  });
  if (healthy === undefined) return;
  const { code, obligations } = await runProject(healthy);
  expect(obligations.filter(({ kind, state }) => kind === has[1] && state === 'open' && has[0] === 'note')).toEqual([]);
  expect({ code, open: obligations.filter(isBlocking) }).toEqual({ code: 0, open: [] });
}

function summarize({ code, obligations }: CommandResult) {
  return { code, obligations: obligations.map(({ kind, state, required }) => `${kind}: ${state}, ${required}`).sort() };
}

/** Like `test`, for one that simulates members. */
export const testCluster = testUnlessMissing(probeNativeLink(), probeProgram('Python', '.', 'python3', '--version'));
