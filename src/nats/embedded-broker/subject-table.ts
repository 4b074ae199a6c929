/**
 * Maps subject patterns to items. A subject is a list of words joined by dots. In a pattern, `*` matches one word and a
 * final `>` matches one or more. The table is a trie of words, which `match` walks level by level.
 */
export interface SubjectTable<Item> {
  add(pattern: string, item: Item): void;
  /** Does nothing if the item is absent. */
  remove(pattern: string, item: Item): void;
  /** Returns a new array of the items whose pattern matches. An item appears once per matching pattern. */
  match(subject: string): Item[];
  readonly size: number;
}

interface TrieNode<Item> {
  words: Map<string, TrieNode<Item>>;
  star: TrieNode<Item> | undefined;
  /** Items whose pattern ends here. */
  exact: Set<Item>;
  /** Items whose pattern ends here with `>`. */
  tail: Set<Item>;
}

export function createSubjectTable<Item>(): SubjectTable<Item> {
  const root = createTrieNode<Item>();
  let size = 0;

  return {
    get size() {
      return size;
    },
    add(pattern, item) {
      const words = pattern.split('.');
      const hasTailWildcard = words[words.length - 1] === '>';
      if (hasTailWildcard) words.pop();
      let level = root;
      for (const word of words) {
        if (word === '*') level = level.star ??= createTrieNode();
        else {
          let next = level.words.get(word);
          if (next === undefined) level.words.set(word, (next = createTrieNode()));
          level = next;
        }
      }
      const items = hasTailWildcard ? level.tail : level.exact;
      if (!items.has(item)) size++;
      items.add(item);
    },
    remove(pattern, item) {
      const words = pattern.split('.');
      const hasTailWildcard = words[words.length - 1] === '>';
      if (hasTailWildcard) words.pop();
      const path: TrieNode<Item>[] = [root];
      for (const word of words) {
        const level = path[path.length - 1]!;
        const next = word === '*' ? level.star : level.words.get(word);
        if (next === undefined) return;
        path.push(next);
      }
      const last = path[path.length - 1]!;
      if ((hasTailWildcard ? last.tail : last.exact).delete(item)) size--;
      for (let depth = words.length; depth > 0 && isEmpty(path[depth]!); depth--) {
        const word = words[depth - 1]!;
        if (word === '*') path[depth - 1]!.star = undefined;
        else path[depth - 1]!.words.delete(word);
      }
    },
    match(subject) {
      const found: Item[] = [];
      const words = subject.split('.');
      if (words.includes('')) return found;
      let levels = [root];
      for (const word of words) {
        const next: TrieNode<Item>[] = [];
        for (const level of levels) {
          for (const item of level.tail) found.push(item);
          const exact = level.words.get(word);
          if (exact !== undefined) next.push(exact);
          if (level.star !== undefined) next.push(level.star);
        }
        levels = next;
      }
      for (const level of levels) for (const item of level.exact) found.push(item);
      return found;
    },
  };
}

/** Whether a pattern is valid for a subscription: no word is empty, and `>` appears only as the last word. */
export function isValidPattern(subject: string): boolean {
  const words = subject.split('.');
  return words.every((word, i) => word !== '' && (word !== '>' || i === words.length - 1));
}

/** Whether a subject is valid for publishing: no word is empty or a wildcard. */
export function isLiteralSubject(subject: string): boolean {
  return subject.split('.').every((word) => word !== '' && word !== '>' && word !== '*');
}

/** Whether `wide` matches every subject that `narrow` (a pattern or a subject) matches. */
export function patternCovers(wide: string, narrow: string): boolean {
  const wider = wide.split('.');
  const narrower = narrow.split('.');
  for (let i = 0; i < wider.length; i++) {
    if (wider[i] === '>') return i < narrower.length;
    if (i >= narrower.length || narrower[i] === '>') return false;
    if (wider[i] !== '*' && wider[i] !== narrower[i]) return false;
  }
  return wider.length === narrower.length;
}

export function hasWildcard(pattern: string): boolean {
  return !isLiteralSubject(pattern);
}

function createTrieNode<Item>(): TrieNode<Item> {
  return { words: new Map(), star: undefined, exact: new Set(), tail: new Set() };
}

function isEmpty(level: TrieNode<unknown>): boolean {
  return level.words.size === 0 && level.star === undefined && level.exact.size === 0 && level.tail.size === 0;
}
