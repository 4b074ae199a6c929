import type { Page } from 'playwright-core';

/** Makes the texts of the last drawing of the lanes available as `drawnText`. */
export const RECORD_DRAWN_TEXT = `{
  const { prototype } = CanvasRenderingContext2D;
  const { clearRect, fillText } = prototype;
  window.drawnText = [];
  prototype.clearRect = function (...args) { if (this.canvas.id === 'lanes') drawnText = []; clearRect.apply(this, args); };
  prototype.fillText = function (...args) { if (this.canvas.id === 'lanes') drawnText.push(args[0]); fillText.apply(this, args); };
}`;

/** Waits until the timeline has drawn a text, and returns all texts of that drawing. */
export async function waitForDrawn(tab: Page, text: string | RegExp): Promise<string[]> {
  for (let frame = 0; ; frame++) {
    const texts = await tab.evaluate<string[]>('new Promise(requestAnimationFrame).then(() => drawnText)');
    if (texts.some((drawn) => (typeof text === 'string' ? drawn === text : text.test(drawn)))) return texts;
    if (frame > 300) throw new Error(`the timeline did not draw ${text}, but: ${texts.join(' / ')}`);
  }
}

export async function isOnScreen(tab: Page, selector: string): Promise<boolean> {
  const element = tab.locator(selector).first();
  const { y, height } = (await element.boundingBox())!;
  return (await element.isVisible()) && y >= 0 && y + height <= tab.viewportSize()!.height;
}
