import { externalCommandsOf } from '../../support/docs/commands.js';
import { testExternalPage } from '../../support/docs/external-page.js';
import { MANUAL_PAGES, PAGES_WITH_OWN_TESTS } from '../../support/docs/pages.js';

for (const page of MANUAL_PAGES) if (!(page in PAGES_WITH_OWN_TESTS)) testExternalPage(page, externalCommandsOf(page));
