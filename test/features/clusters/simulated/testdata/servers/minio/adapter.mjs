import { createHash, createHmac } from 'node:crypto';
import { call, createSetAdapter, findNumbers } from '../http.mjs';

/** Signs a request without a body with AWS Signature Version 4. */
function callSigned(member, method, path) {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const scope = [time.slice(0, 8), 'us-east-1', 's3', 'aws4_request'];
  const headers = {
    host: `${member.host}:${member.ports.client}`,
    'x-amz-content-sha256': 'UNSIGNED-PAYLOAD',
    'x-amz-date': time,
  };
  const names = Object.keys(headers).join(';');
  const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`);
  const canonical = [method, path, '', ...lines, '', names, 'UNSIGNED-PAYLOAD'].join('\n');
  const signed = ['AWS4-HMAC-SHA256', time, scope.join('/'), createHash('sha256').update(canonical).digest('hex')];
  const sign = (key, text) => createHmac('sha256', key).update(text).digest();
  const signature = [...scope, signed.join('\n')].reduce(sign, 'AWS4minioadmin').toString('hex');
  headers.authorization = `AWS4-HMAC-SHA256 Credential=minioadmin/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`;
  return call(member, method, path, { headers });
}

export default createSetAdapter({
  create: (member) => callSigned(member, 'PUT', '/set'),
  add: (member, element) => callSigned(member, 'PUT', `/set/${element}`),
  read: async (member) => findNumbers(await callSigned(member, 'GET', '/set'), /<Key>(\d+)</g),
});
