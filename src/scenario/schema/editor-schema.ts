import type { CompleteRegistries } from '../registries.js';
import { editorSchema } from './scenario.js';

/**
 * The text of specs/scenario.schema.json: the language with the names of all systems, faults and checkers in it, for
 * editors. Those names come from the registries, so that no second list of them is kept by hand.
 */
export function formatEditorSchema(registries: CompleteRegistries): string {
  const note =
    'Generated from src/scenario/schema and the registries; UPDATE_GOLDEN=1 npx jest generate-schema && npm run lint';
  const { $schema, ...rest } = editorSchema(registries);
  return `${JSON.stringify({ $schema, $comment: note, ...rest }, null, 2)}\n`;
}
