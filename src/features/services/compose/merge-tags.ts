/** Compose's tags `!override` and `!reset` both remove a key from the earlier definitions. The former also gives it a new value. */
import { defineMappingTag, defineScalarTag, defineSequenceTag, mapTag, seqTag, strTag } from 'js-yaml';
import { isPlainMap } from '../../../scenario/system-file/source.js';

const isTagged = (value: unknown): value is { '!value': unknown } => isPlainMap(value) && '!value' in value;

/** No deeper key is read. */
const MAX_DEPTH = 4;

export const COMPOSE_MERGE_TAGS = ['!override', '!reset'].flatMap((tag) => {
  const finalize = (value: unknown) => ({ '!value': tag === '!reset' ? undefined : value });
  const { create, addPair, has } = mapTag;
  return [
    defineScalarTag(tag, { resolve: finalize, identify: strTag.identify }),
    defineSequenceTag(tag, { create: seqTag.create, addItem: seqTag.addItem, finalize, identify: seqTag.identify }),
    defineMappingTag(tag, {
      create,
      addPair,
      has,
      finalize,
      keys: () => [],
      get: () => null,
      identify: mapTag.identify,
    }),
  ];
});

export function stripMergeTags(value: unknown, depth = 0): unknown {
  if (isTagged(value)) return stripMergeTags(value['!value'], depth);
  return depth > MAX_DEPTH ? value : mapFields(value, (inner) => stripMergeTags(inner, depth + 1));
}

/** Returns `earlier` without the keys that have a tag in `later`. */
export function dropReplacedKeys(earlier: unknown, later: unknown, depth = 0): unknown {
  if (isTagged(later)) return undefined;
  if (!isPlainMap(later) || depth > MAX_DEPTH) return earlier;
  // The short form of a map is a list of KEY or KEY=VALUE.
  if (Array.isArray(earlier)) return earlier.filter((item) => !isTagged(later[`${item}`.split('=')[0]!]));
  return mapFields(earlier, (inner, key) => dropReplacedKeys(inner, later[key], depth + 1));
}

function mapFields(value: unknown, change: (inner: unknown, key: string) => unknown): unknown {
  if (!isPlainMap(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, change(inner, key)]);
  return Object.fromEntries(entries.filter(([, inner]) => inner !== undefined));
}
