import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { EXTERNAL_BLOCK, TEMPLATE_BLOCK } from '../../support/docs/commands.js';
import { GUIDES, PAGES_WITH_OWN_TESTS } from '../../support/docs/pages.js';
import { CAMPAIGN_COMMANDS, SHORTENINGS } from '../../support/docs/shorter-commands.js';

/** The kinds of block that only one page's test runs. */
const OWN_KINDS: Readonly<Record<string, string>> = {
  'docs/library.md': 'sh in your project',
  'docs/own-system.md': TEMPLATE_BLOCK,
  'docs/services.md': TEMPLATE_BLOCK,
  'docs/specifications.md': TEMPLATE_BLOCK,
};

test.each(GUIDES)('%s has no command that the tests would miss', (page) => {
  const text = readRepositoryFile(page);
  const blocks = parseCodeBlocks(text);
  const testedKinds = ['sh', EXTERNAL_BLOCK, OWN_KINDS[page]];
  expect(blocks.filter(({ info }) => /^(sh|bash|console|$)\b/.test(info) && !testedKinds.includes(info))).toEqual([]);
  const prose = blocks.reduce((rest, block) => rest.replace(block.text, ''), text);
  expect(prose.match(/^ {4,}(npx|npm|touchstone|node|python3|cd|export) .*/gm)).toBeNull();
});

test.each(Object.entries(PAGES_WITH_OWN_TESTS))('%s is read by %s', (page, file) => {
  expect(readRepositoryFile(file)).toContain(`externalCommandsOf('${page}')`);
});

test.each(SHORTENINGS)('%s has a command with %s, which the tests shorten', (page, text) => {
  const blocks = parseCodeBlocks(readRepositoryFile(page)).filter(({ info }) => /^sh\b/.test(info));
  expect(blocks.flatMap((block) => block.text.split('\n'))).toContainEqual(expect.stringContaining(text));
});

test.each(Object.entries(CAMPAIGN_COMMANDS))('%s has the commands that only a campaign runs', (page, ends) => {
  const lines = readRepositoryFile(page).split('\n');
  expect(ends.filter((end) => !lines.some((line) => line.endsWith(end)))).toEqual([]);
});

test.each(['README.md', 'docs/comparison.md', 'docs/nodes.md', 'docs/specifications.md'])(
  '%s quotes its example',
  (page) => {
    const quotes = parseCodeBlocks(readRepositoryFile(page)).filter(({ info }) => info.includes(' examples/'));
    expect(quotes).not.toEqual([]);
    for (const { info, text } of quotes) expect(readRepositoryFile(info.split(' ')[1])).toContain(text);
  },
);
