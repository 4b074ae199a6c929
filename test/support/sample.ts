/**
 * Chooses between a sample of a test's cases and all of them. Only `.ci/run` without `--full` asks for the sample, so
 * `npm run test:full` and `npx jest PATTERN` run everything.
 */
export function sample<T>(few: T, all: T): T {
  return process.env.TOUCHSTONE_TEST_SAMPLE === 'true' ? few : all;
}

/** Like `test`, but the sample leaves it out. For a costly variation of what another test covers. */
export const testUnlessSampled = sample(test.skip, test);

/** For a table of costly variations. The sample has its first case, and then every nth. */
export function sampleEvery<const Case>(nth: number, cases: readonly Case[]): readonly Case[] {
  return cases.filter((_, index) => index % sample(nth, 1) === 0);
}
