import type { CompleteRegistries } from '../registries.js';
import { editorSchema } from './scenario.js';

/** Returns the text of specs/scenario.schema.json, which editors use for completion and validation. */
export function formatEditorSchema(registries: CompleteRegistries): string {
  const note =
    'Generated from src/scenario/schema and the registries by: UPDATE_GOLDEN=1 npx jest editor-schema && npm run lint';
  const { $schema, ...rest } = editorSchema(registries);
  return `${JSON.stringify({ $schema, $comment: note, ...rest }, null, 2)}\n`;
}
