/**
 * Minimizes a failing input with the complement-testing part of ddmin (Zeller and Hildebrandt, "Simplifying and
 * Isolating Failure-Inducing Input", 2002). It tries to delete chunks of half the list, then a quarter, and so on down
 * to single items, until no chunk can be deleted. `fails` returns whether the remaining items still reproduce the
 * failure. Each test uses one of `budget.calls`, and the search ends early without any.
 */
export function ddmin<Item>(
  items: readonly Item[],
  fails: (rest: Item[]) => boolean,
  budget = { calls: Infinity },
): Item[] {
  const search = proposeDeletions(items);
  let kept = [...items];
  for (let next = search.next(); !next.done && budget.calls-- > 0;) {
    const isFailing = fails(next.value);
    if (isFailing) kept = next.value;
    next = search.next(isFailing);
  }
  return kept;
}

/** Like `ddmin`, for an asynchronous test. `upcoming` has the lists that follow if none fails, for testing them ahead. */
export async function ddminAsync<Item>(
  items: readonly Item[],
  fails: (rest: Item[], upcoming: Iterable<Item[]>) => Promise<boolean>,
): Promise<Item[]> {
  const search = proposeDeletions(items);
  const answers: boolean[] = [];
  let next = search.next();
  while (!next.done) {
    answers.push(await fails(next.value, predictDeletions(items, [...answers])));
    next = search.next(answers.at(-1)!);
  }
  return next.value;
}

/** A generator cannot be copied, so this one repeats the search up to its current list. */
function* predictDeletions<Item>(items: readonly Item[], answers: readonly boolean[]): Generator<Item[]> {
  const search = proposeDeletions(items);
  search.next();
  for (const answer of answers) search.next(answer);
  for (let next = search.next(false); !next.done; next = search.next(false)) yield next.value;
}

/** Yields each list to test, and receives whether it fails. */
function* proposeDeletions<Item>(items: readonly Item[]): Generator<Item[], Item[], boolean> {
  let kept = [...items];
  if (kept.length > 0 && (yield [])) return [];
  let size = Math.max(1, kept.length >> 1);
  for (;;) {
    let deleted = false;
    for (let at = 0; at < kept.length;) {
      const rest = [...kept.slice(0, at), ...kept.slice(at + size)];
      if (rest.length > 0 && (yield rest)) {
        kept = rest;
        deleted = true;
      } else at += size;
    }
    if (size > 1) size >>= 1;
    else if (!deleted) return kept;
  }
}
