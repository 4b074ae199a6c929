import { existsSync, realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { findUpward } from '../support/package-root.js';

/** Rewrites the paths in `folder`, or in the repository around it, as relative to `folder`, so that all checkouts agree. */
export function withRelativePaths(text: string, folder: string): string {
  if (!text.includes('/')) return text;
  let result = text;
  // The kernel reports an executable by its real path.
  for (const base of existsSync(folder) ? [folder, realpathSync(folder)] : [folder]) {
    const git = findUpward('.git', base);
    for (const root of git === undefined ? [base] : [base, dirname(git)]) {
      const pattern = new RegExp(`(?:file://|(?<![\\w./-]))${RegExp.escape(root)}/`, 'g');
      if (root !== '/') result = result.replace(pattern, `${relative(base, root) || '.'}/`);
    }
  }
  return result;
}
