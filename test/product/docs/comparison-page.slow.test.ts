import { externalCommandsOf } from '../../support/docs/commands.js';
import { testExternalPage } from '../../support/docs/external-page.js';

// The test of docs/real-time.md runs the same kept finding after the same fix.
const commands = externalCommandsOf('docs/comparison.md').filter(
  ({ line, code }) => !(line === 'npx touchstone run failures' && code === 0),
);

testExternalPage('docs/comparison.md', commands);
