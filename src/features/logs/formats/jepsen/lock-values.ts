import { createObjectDraft } from '../../../../history/object-draft.js';
import { OBJECT_OP, type ObjectLog } from '../../../../history/object-log.js';
import { formatToken } from '../../../../history/transactions/tokens.js';

const QUESTION =
  'the verdict depends on whether the values of the lock operations name different locks. If they do, log each as [name nil] or in :key. If there is one lock, log nil';

/**
 * In `:acquire :a`, the value may be the name of a lock, or the owner of the only lock. A log without keys that has
 * several such values is therefore checked both ways. `warn` is called if the values are ignored instead.
 */
export function interpretLockValues(log: ObjectLog, warn: (text: string) => void): ObjectLog {
  const { keys, operation, value, invoke, end } = log;
  const names = new Set(value);
  const hasUnnamed = names.delete(Number.NaN);
  if (names.size < 2 || !keys.every(Number.isNaN)) return log;
  // If no value is both acquired and released, the values identify requests and not locks.
  const acquired = new Set(value.filter((_, i) => operation[i] === OBJECT_OP.acquire));
  const released = value.filter((name, i) => operation[i] !== OBJECT_OP.acquire && names.has(name));
  if (released.length > 0 && !released.some((name) => acquired.has(name))) {
    const example = formatToken(log.tokens, released[0]!);
    warn(
      `no value is both acquired and released, so all operations are taken to be on one lock. If a part of a value such as ${example} names the lock, log that part in :key`,
    );
    return log;
  }
  function splitByName(): ObjectLog {
    const draft = createObjectDraft(log.kind, log.tokens);
    // An operation without a name could be on any lock, so it could explain any result. Nothing is left to check then.
    for (let i = 0; i < log.count && !hasUnnamed; i++)
      draft.add(value[i]!, operation[i]!, Number.NaN, Number.NaN, invoke[i]!, end[i]!);
    return draft.done();
  }
  return { ...log, rival: { question: QUESTION, log: splitByName } };
}
