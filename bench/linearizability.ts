import { spawnSync } from 'node:child_process';
import { openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { OBJECT_LOG_PLANS, writeObjectLog } from '../test/generators/linearizability/object-logs.js';
import { measureSeconds, parseJsonLines } from './parse-lines.js';

/**
 * Times `touchstone check` on generated logs of single objects and of a bank, once as generated and once with a wrong
 * read near the end. Each check runs in its own process. Prints seconds, and the ratio to JSON.parse of the same lines.
 */
export async function benchLinearizability(): Promise<void> {
  await inTempDir((folder) => {
    for (const [name, plan] of Object.entries(OBJECT_LOG_PLANS)) {
      for (const isWrong of [false, true]) {
        const file = join(folder, 'log.json');
        const fd = openSync(file, 'w');
        const planted = writeObjectLog({ ...plan, isWrong }, (text) => void writeSync(fd, text));
        const parseSeconds = Math.min(...[1, 2, 3].map(() => measureSeconds(() => parseJsonLines(readFileSync(file)))));
        const args = [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'check', file, ...plan.flags];
        let output = '';
        const seconds = measureSeconds(() => {
          output = spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout;
        });
        const verdict = /^(PASS|FAIL|UNKNOWN).*$/m.exec(output)?.[0].slice(0, 110) ?? 'no verdict';
        const plantedNote = planted === undefined ? '' : `, ${planted} planted`;
        console.log(
          `  ${name}${plantedNote}: ${seconds.toFixed(2)} s, ${(seconds / parseSeconds).toFixed(1)}x JSON.parse\n    ${verdict}`,
        );
      }
    }
  });
}
