/** The options of the NATS clients that the stand-in supports. Any other may be an error, which only the real client can tell. */
import { incarnation, refuse } from './incarnation.js';
import type { Untyped } from './real.js';
import { requireSupported, type SupportedOptions } from './stand-in.js';

/** Whether this is one short token, which means nothing special to any client or broker. */
export const isPlainName = (name: unknown) => typeof name === 'string' && /^[\w-]{1,200}$/.test(name);

export const isCount = (value: number) => Number.isSafeInteger(value) && value >= 0;
const isBoolean = (value: unknown) => typeof value === 'boolean';
const isFunction = (value: unknown) => typeof value === 'function';
const isDuration = (value: number) => Number.isFinite(value) && value >= 0;
const isUnset = (value: unknown) => !value;
const isCheckedLater = () => true;

/** Apart from the address and the login, these do not affect a connection that never fails. Only `status()` shows its pings. */
const CONNECT_OPTIONS: SupportedOptions = {
  servers: isCheckedLater,
  user: isCheckedLater,
  pass: isCheckedLater,
  authenticator: (value) => [value].flat().every(isFunction),
  token: isUnset,
  tls: isUnset,
  debug: isUnset,
  name: (value) => typeof value === 'string' && value.length <= 200,
  timeout: isDuration,
  pingInterval: isDuration,
  maxPingOut: isCount,
  reconnect: isBoolean,
  maxReconnectAttempts: Number.isFinite,
  reconnectTimeWait: isDuration,
  reconnectJitter: isDuration,
  reconnectJitterTLS: isDuration,
  reconnectDelayHandler: isFunction,
  waitOnFirstConnect: isBoolean,
  ignoreAuthErrorAbort: isBoolean,
  ignoreClusterUpdates: isBoolean,
  noAsyncTraces: isBoolean,
  noEcho: isBoolean,
  noRandomize: isBoolean,
  pedantic: isBoolean,
  resolve: isBoolean,
  verbose: isBoolean,
};

export const SUBSCRIBE_OPTIONS: SupportedOptions = {
  callback: isFunction,
  max: isCount,
  queue: (value) => value === '' || (isPlainName(value) && value !== incarnation.broker!.reservedQueue),
  timeout: isDuration,
};

export const PUBLISH_OPTIONS: SupportedOptions = { headers: isCheckedLater, reply: isUnset };

export const brokerAddress = () => incarnation.env.TOUCHSTONE_NATS_URL.replace('nats://', '');

/** Refuses a connection unless it has the address and the login that the node was given. */
export function requireUsualConnection(options: Untyped): void {
  const { TOUCHSTONE_NATS_URL: url, TOUCHSTONE_NATS_USER, TOUCHSTONE_NATS_PASSWORD } = incarnation.env;
  if (incarnation.broker === undefined) refuse('connects to a NATS broker');
  requireSupported('connect', options, CONNECT_OPTIONS);
  const servers = [options?.servers ?? []].flat();
  if (servers.length === 0 || servers.some((server) => server !== url && server !== brokerAddress()))
    refuse('connects to an address other than TOUCHSTONE_NATS_URL');
  const logins = [options.authenticator ?? []].flat().map((authenticate) => authenticate());
  if (options.user) logins.push({ user: options.user, pass: options.pass });
  const { user, pass, ...others } = Object.assign({}, ...logins);
  if (user !== TOUCHSTONE_NATS_USER || pass !== TOUCHSTONE_NATS_PASSWORD || Object.keys(others).length > 0)
    refuse('does not log in with TOUCHSTONE_NATS_USER and TOUCHSTONE_NATS_PASSWORD');
}
