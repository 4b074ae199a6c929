import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import { type Frame, integerArgument } from './frames.js';

/**
 * Holds back the effects of steps in which a link ran ahead of the simulator, which it reports with a final `done TIME`.
 * A message could otherwise arrive before the time that its sender had read from the clock.
 */
export interface LateEffects {
  /** Calls `apply` once the machine's clock has reached the step's time, and after that of all earlier steps. */
  add(frames: readonly Frame[], apply: () => void): void;
  /** The frames that are still held. */
  listFrames(): Frame[];
}

export function createLateEffects({ clock, after }: Pick<IncarnationContext, 'clock' | 'after'>): LateEffects {
  const held: { frames: readonly Frame[]; time: number; apply(): void }[] = [];

  function scheduleFirst(): void {
    after(Math.max(0, Math.ceil((held[0]!.time - clock.monotonic()) / clock.rate())), () => {
      const { apply } = held.shift()!;
      if (held.length > 0) scheduleFirst();
      apply();
    });
  }

  return {
    add(frames, apply) {
      const last = frames.at(-1);
      const time = last?.words[0] === 'done' ? integerArgument(last, 1) : 0;
      if (time === 0 && held.length === 0) apply();
      else if (held.push({ frames, time, apply }) === 1) scheduleFirst();
    },
    listFrames: () => held.flatMap(({ frames }) => frames),
  };
}
