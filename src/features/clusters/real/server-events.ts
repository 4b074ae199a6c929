import { createEventFiles, createEventFileUse, type EventFiles, type OpenedEventFile } from '../members/event-files.js';
import type { MemberLine } from '../members/member-host.js';

/** Creates and reads the event files of a member's incarnations. */
export function createServerEvents(name: string, dir: string, command: string, owner: number | undefined) {
  /** By incarnation. Those of an earlier one are read once more, and then dropped. */
  const eventFiles = new Map<number, EventFiles>();
  const fileUse = createEventFileUse(name, command);
  let latest = 0;
  return {
    open(incarnation: number): EventFiles {
      latest = incarnation;
      // The files are beside the member's folder, where a power loss cannot undo a report.
      const files = createEventFiles(`${dir}.events.${incarnation}`, owner);
      eventFiles.set(incarnation, files);
      return files;
    },
    listFiles(openPaths: readonly string[] = []): OpenedEventFile[] {
      for (const files of eventFiles.values()) fileUse.inspect(files, openPaths);
      return fileUse.listOpened();
    },
    *read(): Iterable<MemberLine> {
      for (const [life, files] of eventFiles) {
        if (life < latest) {
          fileUse.inspect(files, []);
          eventFiles.delete(life);
        }
        try {
          for (const text of files.readLines()) yield { member: name, life, text };
        } catch (error) {
          eventFiles.delete(life);
          const problem = `made its event file unreadable (${(error as NodeJS.ErrnoException).code})`;
          yield { member: name, life, text: '', problem };
        }
      }
    },
  };
}
