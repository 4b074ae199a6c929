export function byId<T extends HTMLElement>(name: string): T {
  return document.getElementById(name) as T;
}

export function queryAll<T extends Element = HTMLElement>(selector: string): T[] {
  return [...document.querySelectorAll<T>(selector)];
}

/** Creates an element. Strings become text nodes, so they are never read as markup. */
export function createElement<K extends keyof HTMLElementTagNameMap>(
  name: K,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[K] {
  const created = document.createElement(name);
  created.append(...children);
  return created;
}
