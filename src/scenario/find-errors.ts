/**
 * Finds all mistakes of a scenario in one attempt. One mistake hides others: nothing in a misspelled section is validated, and
 * a step with an unknown key is not searched for unknown accounts. So each mistake is reported with advice, the advice is applied
 * to a copy of the scenario, and that copy is validated again. A later error is thus one that the author would get after following
 * the advice.
 */
import { adviseOnErrors, MAX_ADVISED_ERRORS } from './advice/advise.js';
import { type EditableDocument, MAX_FOUND_ERRORS } from './document.js';
import type { CompleteRegistries } from './registries.js';
import { isReferenceError } from './resolve/references.js';
import { expandShortForms } from './short-forms/expand.js';
import type { FieldError } from './validate/field-error.js';
import type { SchemaValidator } from './validate/validator.js';
import type { YamlMap } from './yaml/tree.js';

/** Enough for a misspelled section, a step of an unknown kind in it, a group in that, and a wrong key in each. */
const MAX_ROUNDS = 6;

/**
 * Reports the errors that the schema finds in `tree`, whose short forms are expanded. Leaves the document with the repaired
 * scenario, so that resolving it finds the remaining errors. Returns false if there were too many errors to find them all. The
 * document must then not be resolved, because it takes the other invalid values for valid.
 */
export function reportSchemaErrors(
  document: EditableDocument,
  tree: YamlMap,
  registries: CompleteRegistries,
  validator: SchemaValidator,
): boolean {
  let current = tree;
  for (let round = 1; ; round++) {
    document.setTree(current);
    const errors = findUncorrectableErrors(document, validator);
    if (errors.length === 0) return true;
    const advice = adviseOnErrors(errors, document.value, validator.inlineSchema(), registries);
    const repairable = advice.filter(({ repair }) => repair !== undefined);
    // Each repair copies the list or map around it, and each round validates the whole file.
    if (repairable.length === 0 || round === MAX_ROUNDS || errors.length > MAX_ADVISED_ERRORS) {
      for (const { error } of advice) document.report(error);
      return errors.length <= MAX_FOUND_ERRORS;
    }
    // The next round finds the other errors again, unless a repair removes their cause.
    for (const { error } of repairable) document.reportRepaired(error);
    const repaired = repairable.reduce((edited, { repair }) => repair!(edited), current);
    current = expandShortForms(repaired, registries, registries.systems[String(document.value.system)]);
  }
}

/** Corrects the values whose meaning is clear, such as "11" for 11. Returns the remaining errors, up to one above MAX_FOUND_ERRORS. */
function findUncorrectableErrors(document: EditableDocument, { iterate }: SchemaValidator): FieldError[] {
  const iterateErrors = () => iterate(document.value, document.fractionAt);
  const isMistake = (error: FieldError) => !isReferenceError(document.value, error);
  const correctable: FieldError[] = [];
  const others: FieldError[] = [];
  for (const error of iterateErrors()) {
    if (error.correction !== undefined) correctable.push(error);
    else if (isMistake(error)) others.push(error);
    // A correction may remove other errors too.
    if (others.length > MAX_FOUND_ERRORS && correctable.length === 0) break;
  }
  if (correctable.length === 0) return others;
  for (const { path, correction } of correctable) document.replace(path, correction);
  return iterateErrors()
    .filter(isMistake)
    .take(MAX_FOUND_ERRORS + 1)
    .toArray();
}
