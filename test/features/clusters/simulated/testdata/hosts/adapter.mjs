export default {
  open: ({ host }) => `http://${host}`,
  invoke: async (url) => ({ text: await (await fetch(url)).text() }),
};
