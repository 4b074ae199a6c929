import { type AssignmentFile, AssignmentInputError } from '../system.js';

/**
 * Parts of one output tell of different things. Throws InputError where two files tell of the same, by the names that `told` gives
 * it: they are whole outputs, and each wants to be judged by itself.
 */
export function rejectOverlappingOutputs(
  outputs: readonly AssignmentFile[],
  subjects: readonly (readonly string[])[],
): void {
  const fileBySubject = new Map<string, string>();
  for (const [i, { file }] of outputs.entries()) {
    for (const subject of new Set(subjects[i])) {
      const otherFile = fileBySubject.get(subject);
      if (otherFile !== undefined) {
        const why = `it tells of ${subject}, and so does ${otherFile}: these are two whole outputs, and --output takes the parts of one`;
        throw new AssignmentInputError(file, 1, `${why}; named without --output, each is judged by itself`);
      }
    }
    for (const subject of subjects[i]!) fileBySubject.set(subject, file);
  }
}
