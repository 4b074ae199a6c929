import { listReferences, sourceOfReference } from '../../../history/references.js';
import { listSentOperations, type TrialScript } from '../observe/operation-scripts.js';
import type { ServiceModel } from '../observe/service-model.js';

/**
 * A further state of a pair is put together from the states of its two operations, and no trace has shown that it suits both. `pay` may
 * take its order from `checkout`, which is refused once the state's earlier updates have emptied the cart.
 *
 * Returns false if a trace shows that a request of the race cannot be sent in its state.
 */
export async function canSendRace({ trace }: ServiceModel, { preparing, together }: TrialScript): Promise<boolean> {
  // The first request of a state finds the initial data, and has worked there.
  const later = listSentOperations(preparing).slice(1);
  const doubtful = together.filter((request) =>
    listReferences(request).some((one) => later.includes(sourceOfReference(one))),
  );
  for (const request of doubtful) {
    const subjects = listSentOperations([request]);
    const entries = [...preparing, request];
    const traced = await trace({
      title: `${subjects} in a further state`,
      subjects,
      entries,
      preparingCount: preparing.length,
    });
    if (typeof traced !== 'string' && traced.unsent !== undefined && traced.requests.length === 0) return false;
  }
  return true;
}
