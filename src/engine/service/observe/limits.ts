import { canonicalJson } from '../../../history/json/exact-json.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import { serviceWaitsOf } from '../waits.js';
import { scriptAlone } from './operation-scripts.js';
import type { TracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';
import type { ServiceModel } from './service-model.js';
import { chooseMembers, createStepWriter } from './step-writer.js';

/**
 * A check of a limit, such as three keys for each user, can only be raced by the last request that it admits and the first that it
 * refuses. So an update is repeated until it behaves differently. If it cannot be repeated as it is, one argument varies.
 */

/** Finds limits up to 20. */
export const MAX_REPETITIONS = 21;

export interface LimitState {
  /** The steps that leave room for one more request. */
  preparing: object[];
  together: object[];
}

export async function findLimit(
  inputs: ScriptInputs,
  model: ServiceModel,
  name: string,
): Promise<LimitState | undefined> {
  const preparation = inputs.preparations?.needed.get(name);
  const [at, other] = chooseMembers(inputs);
  const { request, prepare, drawArguments } = createStepWriter(inputs, preparation?.choice);
  const preparing = prepare([name], preparation?.after);
  const alone = await model.trace(scriptAlone({ ...inputs, waits: model.waits }, name, preparation));
  if (typeof alone === 'string') return undefined;

  async function send(requests: readonly object[]): Promise<TracedRequest[]> {
    const steps = [...preparing, ...requests, { wait: model.waits.between }];
    const title = `${name} repeatedly`;
    const traced = await model.trace({
      name: title,
      title,
      subjects: [name],
      steps,
      preparingSteps: preparing.length,
      since: 1,
    });
    return typeof traced === 'string' ? [] : traced.requests;
  }

  const isRepeatable = alone.requests.every(({ effect }) => effect === 'done');
  for (const purpose of isRepeatable ? [undefined] : drawArguments(name, at, 'c1').purposes) {
    const all = Array.from({ length: MAX_REPETITIONS }, (_, i) =>
      request(name, at, 'c1', purpose === undefined ? undefined : { purpose, number: i / MAX_REPETITIONS }),
    );
    const requests = purpose ? [...new Map(all.map((one) => [canonicalJson(one), one])).values()] : all;
    const sent = requests.length > 2 ? await send(requests) : [];
    const first = findFirstBeyondLimit(sent);
    if (first === undefined) continue;
    // A rate limit ends by itself, so that trials would not all start at it. Waiting for that is too slow in real time.
    const pause = { wait: formatScenarioDuration(serviceWaitsOf().longest) };
    const isLasting = model.idle.isRealTime
      ? sent[first].result.status !== 429
      : findFirstBeyondLimit(await send([...requests.slice(0, first), pause, requests[first]])) === first;
    if (isLasting)
      return {
        preparing: [...preparing, ...requests.slice(0, first - 1)],
        together: [requests[first - 1], { ...requests[first], client: 'c2', at: other }],
      };
  }
  return undefined;
}

/** The usual states already race the first two requests. A request beyond a limit is refused, or says something new, such as "waitlisted". */
function findFirstBeyondLimit(sent: readonly TracedRequest[]): number | undefined {
  if (sent.length < 3 || sent[1].effect !== 'done') return undefined;
  const refused = sent.findIndex(({ effect }, i) => i > 1 && effect !== 'done');
  if (refused >= 0) return refused;
  const words = sent.map(({ result }) =>
    canonicalJson(result).replace(/"[^"]*"|[\d.-]+/g, (part) => (/\d/.test(part) ? '' : part)),
  );
  const changed = words.findIndex((text, i) => i > 1 && text !== words[1]);
  return changed >= 0 && words.slice(changed).every((text) => text === words[changed]) ? changed : undefined;
}
