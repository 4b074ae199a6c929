import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import type sequencerModule from '@jest/test-sequencer';

// The package's types describe its CommonJS entry.
const { default: Sequencer }: typeof sequencerModule = createRequire(import.meta.url)('@jest/test-sequencer');

type Tests = Parameters<InstanceType<typeof Sequencer>['sort']>[0];

/** A compiled file below this size only calls a shared suite, such as all commands of a page of the docs. */
const MAX_CALLER_BYTES = 3000;

/**
 * Without the times of an earlier run, Jest starts the largest files first. But the smallest may take minutes, and one of them
 * would run alone at the end.
 */
export default class extends Sequencer {
  override async sort(tests: Tests): Promise<Tests> {
    const isCaller = ({ path }: Tests[number]) => Number(statSync(path).size < MAX_CALLER_BYTES);
    return (await super.sort(tests)).toSorted((a, b) => isCaller(b) - isCaller(a));
  }
}
