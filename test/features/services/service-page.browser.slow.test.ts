import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { launchBrowser, MISSING_BROWSER } from '../../support/report/browser.js';
import { sampleServicePage } from '../../support/report/sample-service.js';

/** Returns the headings whose text is wider than their column. */
const FIND_OVERFLOWS = `[...document.querySelectorAll('.lanes b')].filter((heading) => {
  const text = new Range();
  text.selectNodeContents(heading);
  return text.getBoundingClientRect().width > heading.getBoundingClientRect().width + 1;
}).map((heading) => heading.textContent)`;

testUnlessMissing(MISSING_BROWSER)(
  "a service's page opens at the fault, and each heading fits its column",
  async () => {
    const script = readFileSync(join(PACKAGE_ROOT, 'dist/timeline.js'), 'utf8');
    const browser = await launchBrowser();
    try {
      for (const servers of [1, 16]) {
        const html = sampleServicePage(script, ({ operate, send, fault, cite }) => {
          operate(10, 100, 'c1 n1', 'POST /orders => 200');
          for (let i = 0; i < 40; i++) send(11 + 2 * i, `n1 notifications${i % servers}`, `POST /mails/${i} => 200`);
          fault(90, 200, 'crash', 'n1');
          cite(900, 904, 'c2 n1', 'GET /orders => 200');
        });
        const tab = await browser.newPage({ viewport: { width: 1024, height: 700 } });
        await tab.setContent(html);
        await tab.waitForSelector('body[data-ready]', { state: 'attached' });
        const selected = tab.locator('.diagram .selected');
        expect(await selected.locator('.label').innerText()).toMatch(/crash of n1$/);
        expect((await selected.boundingBox())!.y).toBeLessThan(650);
        expect(await tab.evaluate(FIND_OVERFLOWS)).toEqual([]);
      }
    } finally {
      await browser.close();
    }
  },
);
