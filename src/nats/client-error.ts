/** A protocol or permission error by a broker's client. `user` is '' if the client never logged in. */
export interface BrokerClientError {
  kind: 'publish-refused' | 'subscribe-refused' | 'oversize' | 'slow-consumer' | 'protocol-error' | 'login-refused';
  user: string;
  /** The subject that the client tried to publish or subscribe to. */
  subject?: string;
  /** A one-line description. If `user` is set, it is a predicate that follows the client's name. */
  detail: string;
}
