import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { parse } from '@babel/parser';
import type { Node } from '@babel/types';
import { keyedRandom, randomSequence } from '../../../src/runtime/node-api/random.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { type SourceEdit, sourceEditsOf } from './operators.js';

const { traverse } = createRequire(import.meta.url)('@babel/types') as typeof import('@babel/types');

/** One small change to the checkers' source code. */
export interface SourceMutation {
  /** The path, relative to the package root. */
  file: string;
  line: number;
  kind: string;
  before: string;
  after: string;
  /** The complete text of the mutated file. */
  text: string;
}

/**
 * Returns the mutation for a seed, which is stable as long as the source code does not change. It samples a folder, then
 * a kind of mutation, then a position, so that the largest folder and the most common kind do not dominate.
 */
export function sampleSourceMutation(seed: number): SourceMutation {
  const next = randomSequence(keyedRandom(seed, 'break', 'checkers'));
  const pick = <T>(from: readonly T[]): T => from[Math.floor(next() * from.length)]!;
  // Some folders contain only declarations and have nothing to mutate.
  const sources = sourceFiles().filter((file) => candidatesIn(file).length > 0);
  const folder = pick([...new Set(sources.map(dirname))]);
  const candidates = sources.filter((file) => dirname(file) === folder).flatMap(candidatesIn);
  const kind = pick([...new Set(candidates.map(({ change }) => change.kind))].sort());
  const { file, text, change } = pick(candidates.filter((candidate) => candidate.change.kind === kind));
  return {
    file,
    line: text.slice(0, change.start).split('\n').length,
    kind,
    before: text.slice(change.start, change.end),
    after: change.after,
    text: text.slice(0, change.start) + change.after + text.slice(change.end),
  };
}

function sourceFiles(): string[] {
  return readdirSync(join(PACKAGE_ROOT, 'checkers'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test)\.ts$/.test(file))
    .map((file) => `checkers/${file}`)
    .sort();
}

interface Candidate {
  file: string;
  text: string;
  change: SourceEdit;
}

const cache = new Map<string, Candidate[]>();

function candidatesIn(file: string): Candidate[] {
  const cached = cache.get(file);
  if (cached !== undefined) return cached;
  const text = readFileSync(join(PACKAGE_ROOT, file), 'utf8');
  const candidates: Candidate[] = [];
  traverse(parse(text, { sourceType: 'module', plugins: ['typescript'] }), (node, ancestors) => {
    const parents = ancestors.map((outer) => outer.node);
    if (parents.some(isTypeOnly)) return;
    for (const change of sourceEditsOf(node, parents, text)) candidates.push({ file, text, change });
  });
  cache.set(file, candidates);
  return candidates;
}

/** Types are erased at run time, so no test could detect a change in them. */
function isTypeOnly({ type }: Node): boolean {
  return type.startsWith('TS') && !/^TS(NonNull|As|Satisfies)Expression$/.test(type);
}
