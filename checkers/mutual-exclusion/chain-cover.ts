/**
 * Finds more than `width` elements of a partial order that are pairwise unordered. By Dilworth's theorem, there are none exactly if
 * `width` chains cover all elements. This keeps such a cover as elements arrive, as in Tomlinson and Garg, "Monitoring Functions on
 * Global States of Distributed Programs" (1997).
 *
 * For a semaphore, a chain is the path of one permit. The history does not show which permit a holder got, so a guess may have to be
 * revised. Suppose that a and b both precede c, and only a precedes d:
 *
 *     before d     a c        b
 *     after d      a d        b c
 *
 * An element usually extends a chain at once, in O(width).
 */

export interface ChainCover<Element> {
  /**
   * Adds an element that precedes none of the earlier ones. If there is no room for it, it is left out, and the result has `width`
   * earlier elements that are unordered with it and with each other.
   */
  add(element: Element): Element[] | undefined;
  /** Removes elements, which must precede no others. */
  removeLast(isRemoved: (element: Element) => boolean): void;
}

/** A link that would join two chains: the element `from` precedes `to`. Each is given by its chain and its index there. */
interface Link {
  from: [chain: number, index: number];
  to: [chain: number, index: number];
  /** The link that takes away the present predecessor of `to`. The first element of a chain needs none. */
  cause: Link | undefined;
}

/** `precedes` must be transitive. */
export function createChainCover<Element>(
  width: number,
  precedes: (a: Element, b: Element) => boolean,
): ChainCover<Element> {
  let chains: Element[][] = [];

  /** The elements of a chain that precede another element are a prefix of it. */
  function countPredecessors(chain: readonly Element[], element: Element): number {
    let low = 0;
    let high = chain.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (precedes(chain[middle], element)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Advances a front along the chains, until its elements are unordered or one chain ends. The link then frees a chain. */
  function advanceFront(): Element[] | Link {
    const front = chains.map(() => 0);
    const causes = chains.map((): Link | undefined => undefined);
    // The newest chain comes first, which moves the front past most of the history.
    const pending = new Set([...chains.keys()].reverse());
    for (const target of pending) {
      pending.delete(target);
      for (const [source, chain] of chains.entries()) {
        const count = countPredecessors(chain, chains[target][front[target]]);
        if (count <= front[source]) continue;
        const link: Link = { from: [source, count - 1], to: [target, front[target]], cause: causes[target] };
        if (count === chain.length) return link;
        front[source] = count;
        causes[source] = link;
        pending.add(source);
      }
    }
    return chains.map((chain, i) => chain[front[i]]);
  }

  /** Makes a link and its causes. The chain at which they begin becomes a part of others. */
  function relink(last: Link): void {
    const links = [last];
    while (links.at(-1)!.cause !== undefined) links.push(links.at(-1)!.cause!);
    const [freed] = links.at(-1)!.to;
    const successors = new Map(links.map(({ from: [chain, index], to }) => [chains[chain][index], to]));
    const changes = [...Map.groupBy(links, ({ from }) => from[0])]
      .filter(([chain]) => chain !== freed)
      .map(([first, own]) => {
        const kept = Math.min(...own.map(({ from }) => from[1]));
        const suffix: Element[] = [];
        for (let [chain, index] = [first, kept]; index < chains[chain].length;) {
          suffix.push(chains[chain][index]);
          [chain, index] = successors.get(chains[chain][index]) ?? [chain, index + 1];
        }
        return { chain: chains[first], kept, suffix };
      });
    for (const { chain, kept, suffix } of changes) {
      chain.length = kept;
      for (const element of suffix) chain.push(element);
    }
    chains.splice(freed, 1);
  }

  return {
    add(element) {
      const extended = chains.find((chain) => precedes(chain.at(-1)!, element));
      if (extended !== undefined) return void extended.push(element);
      if (chains.push([element]) <= width) return undefined;
      const result = advanceFront();
      if (!Array.isArray(result)) return void relink(result);
      chains.pop();
      return result.slice(0, -1);
    },
    removeLast(isRemoved) {
      for (const chain of chains) if (isRemoved(chain.at(-1)!)) chain.pop();
      chains = chains.filter((chain) => chain.length > 0);
    },
  };
}
