/** A model for `touchstone check --model`: one stack for each key. See docs/checking.md. */
export default {
  init: () => [],
  step(stack, { f, value }, output) {
    if (f === 'push') return [true, [...stack, value]];
    if (f !== 'pop') throw new Error(`unknown operation ${f}`);
    // The output is undefined if the operation timed out.
    return [output === undefined || output === (stack.at(-1) ?? null), stack.slice(0, -1)];
  },
  partition: ({ key }) => key,
};
