/**
 * The URL fragment holds what is selected, so that a link or a reload shows the same. It is a target, such as `e34` for an
 * event or `timeline` for a view, after the violation that stands beside it unless that is the first: `#v2/e34`.
 *
 * Moving within the page replaces the browser's history entry, so one press of Back leaves the page.
 */

export interface PageAddress {
  /** The ID of a violation's section, or '' for the first. */
  violation: string;
  target: string;
}

const listeners: ((address: PageAddress) => void)[] = [];
let announced = location.hash;

export function parseAddress(hash = location.hash): PageAddress {
  const [, violation = '', target = ''] = /^#?(?:(v\d+)\/)?(.*)$/.exec(hash)!;
  return { violation, target };
}

/** Returns the event that a target names. */
export function rowOfTarget(target: string): number | undefined {
  return /^e\d+$/.test(target) ? Number(target.slice(1)) : undefined;
}

/** Calls `listener` after each navigation, even one to the current address. */
export function onNavigate(listener: (address: PageAddress) => void): void {
  listeners.push(listener);
}

/** The listeners run at once. With `hashchange`, a quick second key would still see the old selection. */
export function navigate({ violation, target }: PageAddress): void {
  const focused = document.activeElement as HTMLElement | null;
  location.replace(`#${violation === '' ? '' : `${violation}/`}${target}`);
  // A jump to an element moves the focus there. Other targets only drop it.
  if (document.getElementById(target) === null) focused?.focus({ preventScroll: true });
  announce();
}

function announce(): void {
  announced = location.hash;
  for (const listener of listeners) listener(parseAddress());
}

addEventListener('hashchange', () => {
  if (location.hash !== announced) announce();
});
