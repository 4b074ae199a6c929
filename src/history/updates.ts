import type { SystemSpec } from './header.js';

type Fields = Record<string, unknown>;

const READ_ONLY_NAMES = ['read', 'get', 'poll', 'balance', 'list_committed_offsets'];

/**
 * Returns true if a request may change the state. `readOnly` is what its operation declares. Without that, an operation
 * with an unfamiliar name may.
 */
export function isUpdate(request: Fields, readOnly: boolean | undefined): boolean {
  if (readOnly !== undefined) return !readOnly;
  if (Array.isArray(request.ops)) return request.ops.some((step) => step?.[0] !== 'r');
  return !READ_ONLY_NAMES.includes(String(request.do)) && !isEmptyUpdate(request);
}

/** Like `isUpdate`, for a request to the system with this spec. */
export function isUpdateIn(spec: Pick<SystemSpec, 'readOnly'>, request: Fields): boolean {
  return isUpdate(request, spec.readOnly?.[String(request.do)]);
}

/** Returns true for an update that leaves every state as it is. A node that stores nothing handles it correctly. */
export function isEmptyUpdate({ do: kind, delta, from, to }: Fields): boolean {
  if (kind === 'add') return delta === 0;
  return kind === 'cas' && from !== undefined && JSON.stringify(from) === JSON.stringify(to);
}
