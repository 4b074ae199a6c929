import { createHash } from 'node:crypto';
import { escapeXml } from '../escape.js';
import { CHART_CSS } from './chart-style.js';
import { PICTURE_CSS } from './pictures/style.js';
import { STORY_CSS } from './story/style.js';
import { REPORT_CSS } from './style.js';

const HTML_DOCUMENT_START = [
  '<!doctype html>',
  '<html lang="en"><head><meta charset="utf-8">',
  '<meta name="viewport" content="width=device-width, initial-scale=1">',
  `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-`,
].join('\n');

/**
 * Wraps HTML fragments in a self-contained document. Its content security policy forbids loading anything and allows
 * only `script` to run, so text from nodes can never execute.
 */
export function renderHtmlDocument(title: string, parts: readonly string[], script = ''): string {
  const hash = createHash('sha256').update(script).digest('base64');
  return [
    `${HTML_DOCUMENT_START}${hash}'">`,
    `<title>${escapeXml(title)}</title>`,
    `<style>${REPORT_CSS}${CHART_CSS}${STORY_CSS}${PICTURE_CSS}</style></head><body>`,
    ...parts,
    `${script === '' ? '' : `<script type="module">${script}</script>`}</body></html>`,
    '',
  ].join('\n');
}
