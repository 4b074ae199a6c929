import { type DataDigest, digestData, isSameData } from './data-digest.js';

/** Returns a set of values that `digestData` accepts. It compares them by their data. */
export function createDataSet() {
  const values: unknown[] = [];
  const byHash = new Map<DataDigest['hash'], unknown[]>();

  /** Returns false if the set already has an equal value. */
  function add(value: unknown): boolean {
    const similar = byHash.getOrInsertComputed(digestData(value).hash, () => []);
    if (similar.some((other) => isSameData(value, other))) return false;
    similar.push(value);
    values.push(value);
    return true;
  }

  return { values, add };
}

export function listDistinctData<Value>(values: readonly Value[]): readonly Value[] {
  return values.length < 2 ? values : values.filter(createDataSet().add);
}
