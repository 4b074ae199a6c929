import type { SystemSpec } from './header.js';
import { meaningOf } from './meaning.js';

/** The meanings of the operations that replace the value of a key. */
const OVERWRITES = ['write', 'put', 'cas', 'delete'];

/** Whether a system is a store in which one write can hide another. */
export function hasOverwrites({ spec, operations }: { spec: SystemSpec; operations: object }): boolean {
  return Object.keys(operations).some((name) => [...OVERWRITES, 'txn'].includes(meaningOf(spec, name)));
}

/** Returns the keys whose values an operation replaces. The key of a single register is undefined. */
export function listOverwrittenKeys(meaning: string, { key, ops }: Record<string, unknown>): unknown[] {
  if (meaning === 'txn' && Array.isArray(ops)) return ops.flatMap((op) => (op?.[0] === 'w' ? [op[1]] : []));
  return OVERWRITES.includes(meaning) ? [key] : [];
}
