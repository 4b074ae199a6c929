import { canonicalJson } from '../../../history/json/exact-json.js';
import { integerIn } from '../../node-api/random.js';
import { applyToRegister, isRegisterRequest, type StoredValue } from './register.js';
import type { MaelstromService } from './service.js';

/** The number of recent states from which a request may be answered. */
export const SEQ_KV_STATES = 32;

/**
 * A sequentially consistent key-value store. The whole store goes through one numbered sequence of states. A request is
 * tried on a random state that is no older than the last one that its sender used. If it changes nothing there, it is
 * answered from that state. Otherwise it runs on the newest state.
 */
export function createSeqKvService(random: () => number): MaelstromService {
  /** For each key: its values, oldest first, each with the number of the first state that has it. */
  const versions = new Map<string, { since: number; stored: StoredValue }[]>();
  /** For each sender: the last state that it used. */
  const floors = new Map<string, number>();
  let newest = 0;

  return (request, sender) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const ofKey = versions.get(key) ?? [];
    const state = integerIn(random(), Math.max(floors.get(sender) ?? 0, newest - SEQ_KV_STATES + 1), newest);
    const seen = ofKey.findLast(({ since }) => since <= state)?.stored;
    const attempt = applyToRegister(request, seen);
    if (attempt.written === undefined || attempt.written.text === seen?.text) {
      floors.set(sender, state);
      return attempt.reply;
    }
    const { reply, written } = applyToRegister(request, ofKey.at(-1)?.stored);
    floors.set(sender, ++newest);
    if (written !== undefined) versions.set(key, [...ofKey.slice(-SEQ_KV_STATES), { since: newest, stored: written }]);
    return reply;
  };
}
