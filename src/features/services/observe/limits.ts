import { canonicalJson } from '../../../history/json/exact-json.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { scriptAlone } from '../../search/scripts/lone-scripts.js';
import { chooseMembers, createScriptWriter } from '../../search/scripts/script-writer.js';
import { serviceWaitsOf } from '../waits.js';
import type { TracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';
import type { ServiceModel } from './service-model.js';

/**
 * Finds the state in which an update is about to reach a limit of the service. Suppose that a user may have three API
 * keys. Two concurrent `create-key` requests can exceed that limit only if the user already has two keys.
 *
 * So the update is repeated until it behaves differently. The last request that was admitted and the first that was not
 * are then raced. If the same request cannot succeed twice, as with a key whose name is taken, one argument must vary.
 *
 * An operation computes each argument from a number in [0, 1), which it asks for by a name such as 'argument 0'. That name is the
 * `purpose` of the number. To vary the argument, the repetitions get the numbers 0, 1/21, 2/21 and so on for that purpose.
 */

/** Finds limits up to 20. */
export const MAX_REPETITIONS = 21;

export interface LimitState {
  /** The requests and waits that leave room for one more request: in the example, those that create two keys. */
  preparing: object[];
  /** The last request within the limit, and the first beyond it. */
  together: object[];
}

/** Returns the state just below a limit of the update `name`, with the two requests to race there, or undefined if it finds none. */
export async function findLimit(
  inputs: ScriptInputs,
  model: ServiceModel,
  name: string,
): Promise<LimitState | undefined> {
  // The updates that must come first and the arguments to use, if this update does not work in the initial state.
  const preparation = inputs.preparations?.needed.get(name);
  const [at, other] = chooseMembers(inputs);
  // `request` returns the script entry that sends an operation to a member, and `prepare` the entries that must precede it.
  const { request, prepare, drawArguments } = createScriptWriter(inputs, preparation?.choice);
  const preparing = prepare([name], preparation?.after);
  // `model.trace` runs a script without faults. It returns how each request under test ended, or a string if the run is unusable.
  const alone = await model.trace(scriptAlone({ ...inputs, waits: model.waits }, name, preparation));
  if (typeof alone === 'string') return undefined;

  /** Sends the requests one at a time, after the preparation. Returns how each ended, or nothing if the run is unusable. */
  async function send(requests: readonly object[]): Promise<TracedRequest[]> {
    const entries = [...preparing, ...requests, { wait: model.waits.between }];
    const title = `${name} repeatedly`;
    const traced = await model.trace({ title, subjects: [name], entries, preparingCount: preparing.length });
    return typeof traced === 'string' ? [] : traced.requests;
  }

  async function findLimitAmong(requests: readonly object[]): Promise<LimitState | undefined> {
    const sent = requests.length > 2 ? await send(requests) : [];
    const beyond = findFirstBeyondLimit(sent);
    if (beyond === undefined) return undefined;
    // A rate limit expires, so not all trials would start just below it, and it is skipped. In the simulator, the requests are sent
    // again with a long pause before the one beyond the limit. In real time that is too slow, so only status 429 shows a rate limit.
    const pause = { wait: formatScenarioDuration(serviceWaitsOf().longest) };
    const isRateLimit = model.idle.isRealTime
      ? sent[beyond].result.status === 429
      : findFirstBeyondLimit(await send([...requests.slice(0, beyond), pause, requests[beyond]])) !== beyond;
    if (isRateLimit) return undefined;
    return {
      preparing: [...preparing, ...requests.slice(0, beyond - 1)],
      together: [requests[beyond - 1], { ...requests[beyond], client: 'c2', at: other }],
    };
  }

  // The script `alone` has sent the same request at least twice. `done` means that a request did its work.
  const isRepeatable = alone.requests.every(({ effect }) => effect === 'done');
  const numbers = Array.from({ length: MAX_REPETITIONS }, (_, i) => i / MAX_REPETITIONS);
  if (isRepeatable) return findLimitAmong(numbers.map(() => request(name, at, 'c1')));
  for (const purpose of drawArguments(name, at, 'c1').purposes) {
    const varied = numbers.map((number) => request(name, at, 'c1', { purpose, number }));
    // Different numbers may give the same argument. Such a duplicate could be refused, and look like a limit, so it is dropped.
    const distinct = new Map(varied.map((one) => [canonicalJson(one), one]));
    const limit = await findLimitAmong([...distinct.values()]);
    if (limit !== undefined) return limit;
  }
  return undefined;
}

/**
 * Returns the index of the first request beyond a limit. Either it is refused, or its reply and all later ones have a
 * new wording, such as "waitlisted". A limit of one is ignored, because the ordinary races already cover the first two
 * requests.
 */
function findFirstBeyondLimit(sent: readonly TracedRequest[]): number | undefined {
  if (sent.length < 3 || sent[1].effect !== 'done') return undefined;
  const refused = sent.findIndex(({ effect }, i) => i > 1 && effect !== 'done');
  if (refused >= 0) return refused;
  // Numbers, and strings with a digit, may differ between any two replies, so the wording is the reply without them.
  const wordings = sent.map(({ result }) =>
    canonicalJson(result).replace(/"[^"]*"|[\d.-]+/g, (part) => (/\d/.test(part) ? '' : part)),
  );
  const changed = wordings.findIndex((text, i) => i > 1 && text !== wordings[1]);
  return changed >= 0 && wordings.slice(changed).every((text) => text === wordings[changed]) ? changed : undefined;
}
