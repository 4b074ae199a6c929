import type { History } from '../history.js';
import { createFieldScanner } from './field-scanner.js';
import { createNameInterner } from './interner.js';

/** Returns a function that reads a field with few different values from a body, without parsing it. It is undefined unless it is a string. */
export function createTextFieldReader(history: History, field: string): (row: number) => string | undefined {
  const fields = createFieldScanner(history, [field]);
  const texts = createNameInterner();
  return (row) => {
    const offset = fields.scan(row) ? fields.offsets[0] : -1;
    const index = offset < 0 ? -1 : texts.at(fields.bytes(), offset);
    return index < 0 ? undefined : texts.list[index];
  };
}
