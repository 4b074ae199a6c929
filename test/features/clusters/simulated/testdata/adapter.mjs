import { connect } from 'node:net';
import { json } from 'node:stream/consumers';

export default {
  open: (member) => member,
  invoke: ({ host, ports }, request) => json(connect(ports.client, host).end(`${JSON.stringify(request)}\n`)),
};
