/** How a process ended, and of its last words the line that says most. */
export function summarizeExit(why: string): string {
  const [status, ...output] = why.split('\n').map((line) => line.trim());
  const errors = output.filter((line) => /error|exception|panic|fatal/i.test(line));
  const last = (errors.length > 0 ? errors : output.filter((line) => line !== '')).at(-1);
  return truncateNodeText(last === undefined ? status : `${status} ... ${last}`);
}

/** A sentence holds so many characters of what others have written. */
export function truncateNodeText(text: string): string {
  return text.length <= 200 ? text : `${text.slice(0, 200)}...`;
}
