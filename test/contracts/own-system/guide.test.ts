import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../src/run/open-system.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';

const blocks = ['own-system', 'clusters', 'reference/system-checks'].flatMap((page) =>
  parseCodeBlocks(readRepositoryFile(`docs/${page}.md`)),
);
const folder = mkdtempSync(join(tmpdir(), 'guide-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(blocks.filter(({ info }) => info.endsWith(' system')))(
  'the system at line $line is valid',
  ({ info, text, line }) => {
    const file = join(folder, `${line}.${info.startsWith('js') ? 'cjs' : 'yaml'}`);
    writeFileSync(file, text);
    expect(text).toContain(openSystemFile(file).name);
  },
);

test.each(blocks.filter(({ info }) => info.includes(' examples/')))(
  'the block "$info" quotes its file',
  ({ info, text }) => expect(text).toBe(readRepositoryFile(info.split(' ')[1]!)),
);
