const { createServer } = require('node:http');

/** Each route returns its status, by default 200. If it throws, the status is 500. */
exports.serve = (routes) =>
  createServer((request, response) => {
    request.resume();
    routes[request.url]().then(
      (status = 200) => response.writeHead(status).end(),
      () => response.writeHead(500).end(),
    );
  }).listen(process.env.PORT);

exports.connectToRedis = () => {
  const Redis = require('ioredis');
  return new Redis(process.env.REDIS_URL).on('error', () => {});
};
