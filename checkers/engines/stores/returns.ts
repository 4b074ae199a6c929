import { sortIntoBuckets } from '../../evidence/stores/columns.js';
import type { StoreLinks } from '../../evidence/stores/links.js';

/** Three links of one session to one register. `first` and `last` have the same source. `link` lies between them, and has another value. */
export interface ReturnedValue {
  first: number;
  link: number;
  last: number;
}

/**
 * Finds up to `max` reads that return to a write which their session had left. Whichever of the two writes is the newer one, one
 * of the reads has gone back, so this holds however the store orders concurrent writes. O(links).
 */
export function findReturnedValues(links: StoreLinks, max: number): ReturnedValue[] {
  const { log, source, access, cell, owner } = links;
  const sessionOf = (link: number) => (link < 0 ? -1 : log.session[owner[access[link]]]);
  /** The latest link to each version, and to each key. Sessions take turns, so those of an earlier one are ignored. */
  const ofVersion = new Int32Array(log.versions).fill(-1);
  const ofKey = new Int32Array(log.keys).fill(-1);
  const found: ReturnedValue[] = [];
  for (const operation of sortIntoBuckets(log.session, log.sessions).members) {
    for (let link = links.first[operation]; link < links.first[operation + 1]; link++) {
      const key = cell[link];
      if (key >= log.keys || links.hasElements(key) || log.collections.has(access[link])) continue;
      const version = log.version[access[link]];
      const first = ofVersion[version];
      const isSameWrite =
        source[link] >= 0 && sessionOf(first) === log.session[operation] && source[first] === source[link];
      if (isSameWrite && ofKey[key] !== first && found.push({ first, link: ofKey[key], last: link }) >= max)
        return found;
      ofVersion[version] = link;
      ofKey[key] = link;
    }
  }
  return found;
}
