import { fileURLToPath } from 'node:url';

/** Formats a thrown value, with its source location if it has one. */
export function formatThrown(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const [, file, position] = /^\s+at (?:[^(\n]+ \()?((?:file:\/\/|\/).*?)(:\d+:\d+)\)?$/m.exec(error.stack ?? '') ?? [];
  const location = file === undefined ? '' : ` (${file.startsWith('file:') ? fileURLToPath(file) : file}${position})`;
  return `${error.name}: ${error.message}${location}`;
}
