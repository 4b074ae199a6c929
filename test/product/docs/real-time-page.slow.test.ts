import { externalCommandsOf } from '../../support/docs/commands.js';
import { testExternalPage } from '../../support/docs/external-page.js';

testExternalPage('docs/real-time.md', externalCommandsOf('docs/real-time.md'));
