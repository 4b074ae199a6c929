import type { NetworkInterfaceInfo } from 'node:os';
import { formatListenAddress, localBrokerUrl, parseListenAddress, publicBrokerUrls } from './listen-address.js';

test.each(['0.0.0.0', 'lab-3.example:4222', '[::]', '[fd00::1]:4222'])('%s is an address', (text) => {
  expect(formatListenAddress(parseListenAddress(text)!)).toBe(text);
});

test.each(['', '4222', ':4222', 'host:65536', 'nats://host', '[host]:1'])('%j is not an address', (text) => {
  expect(parseListenAddress(text)).toBeUndefined();
});

test("a wildcard stands for loopback here, and for the machine's addresses elsewhere", () => {
  const interfaces = {
    lo: [{ address: '127.0.0.1', family: 'IPv4', internal: true }],
    eth0: [
      { address: 'fe80::1', family: 'IPv6', scopeid: 2 },
      { address: 'fd00::1', family: 'IPv6', scopeid: 0 },
      { address: '10.0.0.5', family: 'IPv4' },
    ],
  } as unknown as Record<string, NetworkInterfaceInfo[]>;
  expect(localBrokerUrl('0.0.0.0', 9)).toBe('nats://127.0.0.1:9');
  expect(publicBrokerUrls('0.0.0.0', 9, interfaces)).toEqual(['nats://10.0.0.5:9']);
  expect(publicBrokerUrls('::', 9, interfaces)).toEqual(['nats://10.0.0.5:9', 'nats://[fd00::1]:9']);
  expect(publicBrokerUrls('0.0.0.0', 9, {})).toEqual(['nats://127.0.0.1:9']);
  expect(publicBrokerUrls('10.1.1.1', 9, interfaces)).toEqual(['nats://10.1.1.1:9']);
});
