import { gunzipSync } from 'node:zlib';

/** Replaces the compressed blocks of an HTML page by their content, so that a search finds what a browser shows. */
export function unpackPage(page: string): string {
  return page.replace(/(?<=>)H4sI[^<]+/g, (data) => gunzipSync(Buffer.from(data, 'base64')).toString());
}
