import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import type { LinkCommand } from './environment.js';
import { type Frame, integerArgument, LinkError, pathArgument } from './frames.js';
import { refuseProgram } from './refusal.js';

/** Applies an incarnation's frames about files to its simulated disk. See "Files" in specs/lockstep.md. */
export interface FileFrames {
  /** Applies frames in order until the incarnation ends. Those that are not about files go to `applyOther`. */
  applyStep(frames: readonly Frame[], applyOther: (frame: Frame) => void): void;
  /** Whether the program can change a file through memory, which its link reports late. */
  isMapped(): boolean;
  /**
   * Cuts the current step short. With a mapping, it still applies the step's remaining changes, and those in `held`
   * and in a later `applyStep`: they include stores from before the cut, which look the same as later ones.
   */
  end(held: readonly Frame[]): void;
}

/** `beginSync` is called when a sync is requested, and returns what to call when it has finished. */
export function createFileFrames(
  command: LinkCommand,
  context: IncarnationContext,
  beginSync: (id: string) => (error?: string) => void,
): FileFrames {
  const files = context.disk.mount(context.incarnation, allowCall, context.runCallback);
  /** The current step, and the index of its first frame that has not begun to take effect. */
  let step: readonly Frame[] = [];
  let next = 0;
  let isMapped = false;
  let hasEnded = false;

  function allowCall(): boolean {
    if (hasEnded) return true;
    // If the node crashes here, the current frame is among the remaining ones.
    next--;
    const isAllowed = context.allowCall();
    next++;
    return isAllowed;
  }

  const handlers: Readonly<Record<string, (frame: Frame) => void>> = {
    open: (frame) => files.open(integerArgument(frame, 1), pathArgument(frame, 2)),
    write: (frame) => files.write(integerArgument(frame, 1), integerArgument(frame, 2), frame.payload),
    dirty: (frame) => files.markDirty(integerArgument(frame, 1), integerArgument(frame, 2), integerArgument(frame, 3)),
    setxattr: (frame) => files.setAttribute(integerArgument(frame, 1), readAttributeName(frame), frame.payload),
    removexattr: (frame) => files.setAttribute(integerArgument(frame, 1), readAttributeName(frame), undefined),
    truncate: (frame) => files.truncate(integerArgument(frame, 1), integerArgument(frame, 2)),
    rename: (frame) => files.rename(pathArgument(frame, 1), pathArgument(frame, 2)),
    link: (frame) => files.link(pathArgument(frame, 1), pathArgument(frame, 2)),
    symlink: (frame) => files.symlink(pathArgument(frame, 1), frame.payload.toString()),
    remove: (frame) => files.remove(pathArgument(frame, 1)),
    mkdir: (frame) => files.mkdir(pathArgument(frame, 1)),
    sync: (frame) => hasEnded || files.sync(integerArgument(frame, 1), beginSync(frame.words[2]!)),
    syncall: (frame) => hasEnded || files.sync('sync', beginSync(frame.words[1]!)),
    syncfs: (frame) => hasEnded || files.sync('syncfs', beginSync(frame.words[1]!)),
    nospace: files.reportNoSpace,
    mapped: () => void (isMapped = true),
  };

  /** Returns false if the frame is not about files. */
  function apply(frame: Frame): boolean {
    const handler = handlers[frame.words[0]!];
    try {
      handler?.(frame);
    } catch (error) {
      if (error instanceof LinkError) throw error;
      throw refuseProgram(command, `the simulated disk rejected "${frame.words[0]}": ${(error as Error).message}`);
    }
    return handler !== undefined;
  }

  return {
    applyStep(frames, applyOther) {
      step = frames;
      for (next = 0; next < step.length;) {
        const frame = step[next++]!;
        if (!apply(frame)) applyOther(frame);
      }
    },
    isMapped: () => isMapped,
    end(held) {
      const remaining = isMapped ? [...step.slice(next), ...held] : [];
      hasEnded = true;
      step = [];
      for (const frame of remaining) apply(frame);
    },
  };
}

function readAttributeName({ words }: Frame): string {
  return Buffer.from(words[2]!, 'hex').toString('latin1');
}
