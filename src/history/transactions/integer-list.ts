import type { TransactionsDraft } from './draft.js';
import { internVersion } from './version-table.js';

/**
 * The hot loop for list-append logs. It appends the elements from `at` on to the current list read, as long as they are
 * integers from 0 to 2^53 - 1 separated by spaces or commas. Returns the offset of the `]` or of the first other
 * element. Most reads of a key share a prefix with its longest earlier read, so each version is predicted from that
 * list.
 */
export function addIntegerElements(draft: TransactionsDraft, bytes: Uint8Array, at: number): number {
  const { versions } = draft;
  const operation = draft.operations - 1;
  const key = draft.key[operation]!;
  let { lists } = draft;
  let { value: values } = versions;
  let count = draft.elements;
  let predicted = draft.longestAt[key]! + count - draft.list[operation]!;
  const predictedEnd = draft.longestAt[key]! + draft.longest[key]!;
  let version = -1;
  let p = at;
  for (;;) {
    let c = bytes[p]!;
    while (c === 32 || c === 44) c = bytes[++p]!;
    const start = p;
    let value = 0;
    while (c >= 48 && c <= 57) {
      value = value * 10 + c - 48;
      c = bytes[++p]!;
    }
    // 32 is a space, 44 a comma and 93 a closing bracket. A leading zero means that the number is not decimal.
    const isPlain = p > start && (c === 32 || c === 44 || c === 93) && value <= Number.MAX_SAFE_INTEGER;
    if (!isPlain || (bytes[start] === 48 && p > start + 1)) {
      p = start;
      break;
    }
    if (predicted < predictedEnd && values[lists[predicted]!] === value) version = lists[predicted]!;
    else {
      version = internVersion(versions, key, value);
      values = versions.value;
    }
    predicted++;
    if (count === lists.length) {
      const larger = new Int32Array(count * 2);
      larger.set(lists);
      draft.lists = lists = larger;
    }
    lists[count++] = version;
  }
  if (count > draft.elements) {
    draft.elements = count;
    draft.version[operation] = version;
    draft.list[operation + 1] = count;
  }
  return p;
}
