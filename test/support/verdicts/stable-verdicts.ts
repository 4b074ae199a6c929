import { run as runInLibrary } from '../../../src/api/exports.js';
import { toSatisfy } from '../../../src/api/jest.js';
import { expectedRulesOf, openMutantScenario } from '../../campaigns/mutant-catalog.js';
import { createScenarioRandom } from '../../campaigns/random-scenarios.js';
import type { IrrelevantChange } from './irrelevant-changes.js';
import {
  type CommandResult,
  hasJunitProblem,
  inProject,
  type Project,
  runProject,
  withBug,
  withScenario,
  withSystem,
} from './project.js';
import {
  BANK,
  createPrintingCluster,
  createShop,
  DEPOSITS,
  ID_CLUSTER,
  LOCK_CLUSTER,
  REGISTER,
  SET,
  SHOP,
  withPrintedLines,
} from './projects.js';

/** Projects by name, each with the exit code that it has on every seed. */
type Subjects = Readonly<Record<string, [Project, code: number]>>;

export const NODE_SUBJECTS: Subjects = {
  'a correct register': [REGISTER, 0],
  'a register that forgets': [withBug(REGISTER, 'forget'), 1],
  'a node that exits': [withBug(REGISTER, 'exit'), 1],
  'a set that is paused': [withScenario(SET, { faults: [{ at: '10ms', for: '10ms', pause: 'n1' }] }), 0],
  'a set that is not replicated': [withScenario(SET, { nodes: { count: 2 } }), 1],
  'a shop that oversells': [createShop('assert(result.left >= 0)'), 1],
  'shops that disagree': [withScenario(SHOP, { nodes: { count: 2 } }), 3],
  'a correct bank': [BANK, 0],
  'branches that diverge': [withScenario(DEPOSITS, { nodes: { run: { mutant: 'passed-on-to-nobody' } } }), 1],
};

const INVARIANT_CLUSTER = createPrintingCluster(
  {
    monotonic: String.raw`(?<key>offset) (?<value>\d+)`,
    assert: { pattern: 'row missing in postgres', fields: { name: 'no row is missing', ok: false } },
  },
  { checks: ['invariants'] },
);
const printAfterOffset = (line: string) => withPrintedLines(INVARIANT_CLUSTER, ['n1', 'offset 51233'], ['n1', line]);

export const MEMBER_SUBJECTS: Subjects = {
  'correct members': [ID_CLUSTER, 0],
  'members that issue the same IDs': [withBug(ID_CLUSTER, 'same-ids'), 1],
  'a member that returns only errors': [withBug(ID_CLUSTER, 'errors'), 3],
  'members without a lock': [withBug(LOCK_CLUSTER, 'no-lock'), 1],
  'a member that prints rising offsets': [printAfterOffset('offset 51234'), 0],
  'a member that prints a false assertion': [printAfterOffset('row missing in postgres'), 1],
};

/** Returns the exit code that each entry point gives, or implies. */
type EntryPoints = (project: Project) => Promise<Record<string, number | string>>;

function readCode(result: CommandResult): number | string {
  return hasJunitProblem(result) === (result.code !== 0) ? result.code : `${result.code}, but JUnit disagrees`;
}

export const runAndCheck: EntryPoints = (project) =>
  inProject(project, async ({ run, check }) => {
    const result = await run();
    // `check` cannot add a checker's file to the other checks of a history.
    return { run: readCode(result), ...(!project.checkers && { check: readCode(await check(result.history)) }) };
  });

export const useAllEntryPoints: EntryPoints = async (project) => ({
  ...(await runAndCheck(project)),
  ...(await inProject(project, async ({ explore, conform, paths: { scenario, out } }) => ({
    explore: readCode(await explore(Number(project.scenario.seed), 1)),
    ...(project.system && { conform: readCode(await conform(1)) }),
    matcher: applyMatcher(await runInLibrary(scenario, { sim: true, out })).code,
  }))),
});

/** The code is 0 if `toSatisfy` succeeds, 1 if `not.toSatisfy` does, and 3 if neither does. */
export function applyMatcher(result: unknown): { code: number; warnings: string[] } {
  const { warn } = console;
  const warnings: string[] = [];
  console.warn = (text) => void warnings.push(text);
  try {
    return { code: toSatisfy(result).pass ? 0 : toSatisfy.call({ isNot: true }, result).pass ? 3 : 1, warnings };
  } finally {
    console.warn = warn;
  }
}

/** Returns a message if the change affects the verdict. Only a required fault may, by making a pass undecided. */
export async function findChangedVerdict(
  name: string,
  change: IrrelevantChange,
  seed: number,
  entryPoints = useAllEntryPoints,
): Promise<string[]> {
  const [subject, code] = NODE_SUBJECTS[name] ?? MEMBER_SUBJECTS[name];
  const random = createScenarioRandom('irrelevant change', name, seed);
  const tolerates = Object.fromEntries(
    ['crashes', 'loss', 'duplication', 'skew'].map((key) => [key, random.pick(true, false)]),
  );
  // A scenario cannot list a wipe that its system does not tolerate.
  if (name in MEMBER_SUBJECTS) tolerates.wipe = true;
  const changed = change(withScenario(subject.system ? withSystem(subject, { tolerates }) : subject, { seed }), random);
  const added = changed.scenario.faults?.slice(subject.scenario.faults?.length) ?? [];
  const expected = code === 0 && added.some((fault) => !('optional' in fault)) ? 3 : code;
  const codes = await entryPoints(changed);
  if (Object.values(codes).every((one) => one === expected)) return [];
  return [`${name}: expected ${expected}, but got ${JSON.stringify(codes)} for ${JSON.stringify(changed)}`];
}

/** Returns a message unless the mutant's changed scenario still violates each of its rules. */
export async function findEscapedMutant(name: string, change: IrrelevantChange, seed: number): Promise<string[]> {
  const scenario = { ...(openMutantScenario(name).source as object), seed, expect: undefined };
  const changed = change({ scenario }, createScenarioRandom('irrelevant change', name, seed));
  const { code, violated } = await runProject(changed);
  if (code === 1 && expectedRulesOf(name).every((rule) => violated.includes(rule))) return [];
  return [`${name}: exit code ${code} and violations of [${violated}] for ${JSON.stringify(changed)}`];
}
