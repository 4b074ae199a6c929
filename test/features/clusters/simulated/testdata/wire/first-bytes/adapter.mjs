import { once } from 'node:events';
import https from 'node:https';
import net from 'node:net';

export default {
  open: (member) => member,
  async invoke({ host }, { word }) {
    if (word === 'framed') await once(net.connect(7000, host).end('add'), 'data');
    else
      await once(
        https.get({ host, port: 7001, agent: false, rejectUnauthorized: false, maxVersion: word }),
        'response',
      );
  },
};
