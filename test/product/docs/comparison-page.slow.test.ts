import { externalCommandsOf } from '../../support/docs/commands.js';
import { testExternalPage } from '../../support/docs/external-page.js';

testExternalPage('docs/comparison.md', externalCommandsOf('docs/comparison.md'));
