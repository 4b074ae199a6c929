// A counter that answers its 10th, 18th and 25th update after the given number of seconds, or never.
const delay = Number(process.argv[2]);
let value = 0;
let updates = 0;
require('node:http')
  .createServer((request, response) => {
    const answer = () => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ value }));
    if (request.method !== 'POST') return answer();
    value++;
    if (![10, 18, 25].includes(++updates)) answer();
    else if (delay > 0) setTimeout(answer, delay * 1000);
  })
  .listen(process.env.PORT, '0.0.0.0');
