import { escapeXml } from '../escape.js';

/** Renders a command that repeats a run. Without scripts, one click selects exactly the command. */
export function renderRerunCommand(command: string): string {
  return `<p>Rerun: <code class="command">${escapeXml(command)}</code> ${renderCopyButton(command, 'Copy')}</p>`;
}

/** Renders a button that copies a command. It is shown only if `COPY_SCRIPT` runs. */
export function renderCopyButton(command: string, label: string): string {
  return `<button type="button" class="copy" title="${escapeXml(command)}" aria-live="polite">${label}</button>`;
}

/** A CI server may serve the page over HTTP or in a frame, where only the old way to copy is allowed. */
export const COPY_SCRIPT = `document.body.classList.add('can-copy');
document.addEventListener('click', async ({ target: button }) => {
  if (!button.matches('button.copy')) return;
  const copyByEvent = () => {
    const fill = (event) => { event.preventDefault(); event.clipboardData.setData('text/plain', button.title); };
    document.addEventListener('copy', fill);
    try { return document.execCommand('copy'); } finally { document.removeEventListener('copy', fill); }
  };
  const isCopied = copyByEvent() || (await navigator.clipboard?.writeText(button.title).then(() => true, () => false));
  button.dataset.label ??= button.textContent;
  button.textContent = isCopied ? 'Copied' : 'The browser does not allow copying';
  setTimeout(() => (button.textContent = button.dataset.label), 3000);
});
`;
