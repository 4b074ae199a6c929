import { format } from 'node:util';
import { expect } from 'expect';

export interface CollectedTest {
  title: string;
  run(): unknown;
}

type Declare = (title: string, body: (...row: unknown[]) => unknown) => void;

/**
 * Calls `load`, which evaluates a test file, and returns its tests. Jest takes a second to start and cannot stop within a file,
 * so this provides the few globals that the tests of checkers use. A file that needs another one fails without any mutant.
 */
export function collectTests(load: () => void): CollectedTest[] {
  const tests: CollectedTest[] = [];
  const blocks: string[] = [];
  const test = withEach((title, run) => tests.push({ title: [...blocks, title].join(' '), run }));
  const describe = withEach((title, body) => {
    blocks.push(title);
    body();
    blocks.pop();
  });
  Object.assign(globalThis, { test, describe, expect, beforeAll: (hook: () => void) => hook() });
  load();
  return tests;
}

function withEach(declare: Declare): Declare {
  const each = (table: readonly unknown[]) => (title: string, body: Parameters<Declare>[1]) => {
    const hasColumns = table.every(Array.isArray);
    for (const entry of table) {
      const row = hasColumns ? (entry as unknown[]) : [entry];
      const named = title.replace(/\$(\w+)/g, (_, field) => String((entry as Record<string, unknown>)[field]));
      declare(format(named, ...row.slice(0, title.match(/%[a-z]/g)?.length ?? 0)), () => body(...row));
    }
  };
  return Object.assign(declare, { each });
}
