import type { GenerationContext } from '../../../system/clients/operation.js';

/** Returns the generator state with this name. The first call in a run creates it. */
export function generatorState<State>(
  { state = {} }: Pick<GenerationContext, 'state'>,
  name: string,
  create: () => State,
): State {
  state[name] ??= create();
  return state[name] as State;
}

/** Returns 0, 1, 2 and so on, across all clients of a run. */
export function nextInSequence(context: GenerationContext, name: string): number {
  return generatorState(context, name, () => ({ next: 0 })).next++;
}
