/** Returns a text's words as part of a file name. */
export function slugify(text: string, maxLength: number): string {
  const words = text.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  return words.replace(/^-|-$/g, '').slice(0, maxLength) || 'scenario';
}
