import { lstatSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { linkToOverview, rowIdOfPage } from '../../report/html/overview-page.js';
import { replaceFile } from '../../support/files/replace-file.js';
import { describeWriteFailure } from '../write-errors.js';
import { makeDirectories } from './make-directories.js';
import { readFileHead } from './output-kinds.js';

/** The folder beside an overview that holds the pages to which it links. */
export interface PageFolder {
  /** Writes a page and returns its URL relative to the overview, or undefined if it cannot be written. */
  add(page: string): string | undefined;
  /** Removes the pages of an earlier overview with the same name. Only the first call has an effect. */
  removeOldPages(): void;
  /** A sentence about the first page that could not be written. */
  problem(): string | undefined;
}

const PAGE_NAME = /^run-\d+\.html$/;
/** Only a file that begins with this line is ever removed, so the user's own files in the folder are safe. */
const MARKER = '<!-- Touchstone removes this page when it next writes the overview. Rename the page to keep it. -->\n';

/** Opens the folder `FILE-pages`, which is created with its first page. A failure to write there never throws. */
export function openPageFolder(overviewFile: string): PageFolder {
  const folder = `${overviewFile}-pages`;
  let isCleared = false;
  let problem: string | undefined;
  let number = 0;

  function removeOldPages(): void {
    if (isCleared) return;
    isCleared = true;
    try {
      const paths = readdirSync(folder).flatMap((name) => (PAGE_NAME.test(name) ? join(folder, name) : []));
      const oldPages = paths.filter((path) => lstatSync(path).isFile() && readFileHead(path)?.startsWith(MARKER));
      for (const path of oldPages) unlinkSync(path);
      if (oldPages.length > 0) rmdirSync(folder);
    } catch {
      // The folder does not exist, or holds other files. A page that remains is only skipped by `nextFreeName`.
    }
  }

  function nextFreeName(): string {
    for (;;) {
      const name = `run-${++number}.html`;
      if (lstatSync(join(folder, name), { throwIfNoEntry: false }) === undefined) return name;
    }
  }

  function add(page: string): string | undefined {
    removeOldPages();
    try {
      makeDirectories(folder);
      const name = nextFreeName();
      const text =
        MARKER + linkToOverview(page, `../${encodeURIComponent(basename(overviewFile))}#${rowIdOfPage(name)}`);
      replaceFile(join(folder, name), text, { isNew: true });
      return `${encodeURIComponent(basename(folder))}/${name}`;
    } catch (error) {
      problem ??= `Pages could not be written to ${folder}: ${describeWriteFailure(error)}.`;
      return undefined;
    }
  }

  return { add, removeOldPages, problem: () => problem };
}
