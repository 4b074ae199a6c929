// A COPS-style store. Each node is a site. A client carries its nearest dependencies, and the last writer wins.
import { serve } from 'touchstone/node';

serve((node, { bug }) => {
  const site = [node.id, ...node.peers].sort().indexOf(node.id);
  const store = new Map(),
    applied = new Set();
  let clock = 0,
    waiting = [];
  const has = ({ key, version }) =>
    bug === 'newer-version-satisfies' ? (store.get(key)?.version ?? 0) >= version : applied.has(version);

  function after(deps, work) {
    waiting.push({ deps, work });
    for (let next; (next = waiting.find((one) => one.deps.every(has)));) {
      waiting = waiting.filter((one) => one !== next);
      next.work();
    }
  }
  function apply({ key, value, version }) {
    applied.add(version);
    clock = Math.max(clock, Math.floor(version / 100));
    if (version > (store.get(key)?.version ?? 0)) store.set(key, { value, version });
  }
  function write(m, value) {
    const { key, ctx = [] } = m.body;
    after(ctx, () => {
      const update = { key, value, version: ++clock * 100 + site };
      apply(update);
      for (const peer of node.peers) node.send(peer, { type: 'replicate', ...update, deps: ctx });
      node.reply(m, { type: `${m.body.type}_ok`, ctx: [{ key, version: update.version }] });
    });
  }
  return {
    put: (m) => write(m, m.body.value),
    delete: (m) => write(m, null),
    get(m) {
      const { key, ctx = [] } = m.body;
      after(ctx, () => {
        const row = store.get(key);
        const isNew = row && bug !== 'reads-not-in-context' && !ctx.some((dep) => dep.version === row.version);
        node.reply(m, {
          type: 'get_ok',
          value: row?.value ?? null,
          ctx: isNew ? [...ctx, { key, version: row.version }] : ctx,
        });
      });
    },
    replicate: ({ body }) => after(bug === 'no-dep-check' ? [] : body.deps, () => apply(body)),
  };
});
