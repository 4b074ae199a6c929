/** The folders of examples/databases. */
export const DATABASES = ['etcd', 'postgresql', 'mariadb', 'redis', 'redis-cluster', 'nats'];

/** The folders of examples/templates. */
export const TEMPLATE_NAMES = ['own-system', 'http-service', 'nats-service'] as const;
