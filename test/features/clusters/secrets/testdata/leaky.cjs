// Puts its secrets into its log and its replies, in the middle of other text. It is an HTTP service if it has a PORT, and else a node.
const secrets = Object.entries(process.env).flatMap(([name, value]) => (name.startsWith('MY_') ? `x${value}x` : []));
console.error(secrets.join('\n'));

if (process.env.PORT) {
  require('node:http')
    .createServer((_request, response) => response.end(JSON.stringify({ secrets })))
    .listen(process.env.PORT, process.env.HOST, () => console.log('listening'));
} else {
  require('node:readline')
    .createInterface({ input: process.stdin })
    .on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, secrets };
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
    });
}
