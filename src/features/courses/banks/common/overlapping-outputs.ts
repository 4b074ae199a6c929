import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';

/**
 * Throws AssignmentInputError if two files describe the same subject, such as the same customer. `subjects[i]` lists the
 * subjects of `outputs[i]`. The parts of one output never overlap, so such files are separate outputs and must be checked
 * separately.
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
        const why = `this file and ${otherFile} both describe ${subject}, so they are separate outputs, but --output takes the parts of a single output`;
        throw new AssignmentInputError(file, 1, `${why}. Pass them without --output to check each one separately.`);
      }
    }
    for (const subject of subjects[i]!) fileBySubject.set(subject, file);
  }
}
