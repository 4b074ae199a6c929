const store = await Deno.openKv('set.db');

Deno.serve({ port: Number(Deno.args[0]) }, async ({ method, url }) => {
  if (method === 'POST') await store.set(['set', Number(new URL(url).pathname.slice(1))], true);
  return Response.json(await Array.fromAsync(store.list({ prefix: ['set'] }), ({ key }) => key[1]));
});
