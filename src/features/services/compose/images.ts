/** What well-known images are. */
import type { GroupLogin } from '../../clusters/adapter/api/members.js';

export interface StoreImage {
  use: string;
  names: RegExp;
  /** The name of the group's port, and its usual number. */
  port: [name: string, number: number];
  /** The variables and the flags that set each part of the login. The first that is set counts. */
  login: { [Key in keyof GroupLogin]: string[] };
  /** Set if the image needs no login. It is the template of the generated one in a URL. */
  urlLogin?: string;
  /** The image can also run these programs, and is then a job. */
  clients: RegExp;
}

const forMysql = (name: string) => [`MARIADB_${name}`, `MYSQL_${name}`];

export const MYSQL_ROOT_PASSWORDS = forMysql('ROOT_PASSWORD');

const STORES: StoreImage[] = [
  {
    use: 'postgres',
    names: /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|pgautoupgrade)$/,
    port: ['sql', 5432],
    login: {
      user: ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER'],
      password: ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'],
      database: ['POSTGRES_DB', 'POSTGRESQL_DATABASE'],
    },
    clients: /\b(psql|pg_restore|createdb)\s/,
  },
  {
    use: 'mysql',
    names: /^(mysql(-server)?|mariadb|percona(-server)?)$/,
    port: ['sql', 3306],
    login: { user: forMysql('USER'), password: forMysql('PASSWORD'), database: forMysql('DATABASE') },
    clients: /(^|\s)(mysql|mariadb) -/,
  },
  {
    use: 'redis',
    names: /^(redis(-stack(-server)?)?|valkey|keydb|dragonfly)$/,
    port: ['client', 6379],
    login: { password: ['--requirepass', 'REDIS_PASSWORD', 'VALKEY_PASSWORD'] },
    urlLogin: 'default:{password.url}',
    clients: /\b(redis|valkey)-cli\s/,
  },
  {
    use: 'nats',
    names: /^nats(-server)?$/,
    port: ['client', 4222],
    login: { user: ['--user'], password: ['--pass', '--auth'] },
    urlLogin: '{password.url}',
    clients: /\bnats (stream|kv)\s/,
  },
];

const LEFT_OUT: Readonly<Record<string, RegExp>> = {
  'a proxy or a web server': /^(nginx.*|traefik|caddy|haproxy|envoy|httpd|openresty|cloudflared|ngrok|certbot)$/,
  telemetry:
    /prometheus|grafana|jaeger|^all-in-one$|zipkin|opentelemetry|^otel|^(loki|tempo|promtail|alloy|cadvisor|alertmanager|kibana|logstash|seq)$|exporter|fluent|surveyor/,
  'a tool for developers':
    /adminer|pgadmin|pgweb|phpmyadmin|redis-?(insight|commander)|flower|mongo-express|portainer|watchtower|dozzle|-ui$|^(nui|nats-box)$/,
};

/** Migration tools, each with the command that installs it. An image of that name has the tool as its entry point. */
export const MIGRATION_TOOLS: ReadonlyMap<string, string> = new Map([
  ['migrate', 'go install -tags mysql,postgres github.com/golang-migrate/migrate/v4/cmd/migrate@latest'],
  ['goose', 'go install github.com/pressly/goose/v3/cmd/goose@latest'],
  ['dbmate', 'npm install --global dbmate'],
  ['flyway', 'brew install flyway'],
  ['liquibase', 'brew install liquibase'],
  ['atlas', 'brew install ariga/tap/atlas'],
]);

/** Servers that an application may need, and that are never the application itself. */
export const THIRD_PARTY_IMAGE =
  /^(mongo(db)?|(cp-)?(kafka|zookeeper)|redpanda|rabbitmq|(elastic|open|meili)search|memcached|minio|localstack|keycloak|mail(pit|hog|catcher|dev))$/;

/** Returns an image's name without its registry, owner, tag and digest. */
export function nameImage(image: string): string {
  return image.replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '').toLowerCase();
}

export function findStoreImage(image: string): StoreImage | undefined {
  return STORES.find(({ names }) => names.test(nameImage(image)));
}

/** Returns what a service is, if a test does not need it. */
export function whyLeftOut(image: string, command: string): string | undefined {
  if (/\b(celery\b.* flower|prisma studio)\b/.test(command)) return 'a tool for developers';
  if (/(^|&& )(vite|react-scripts|ng serve|vue-cli-service|webpack|serve -s)( |$)/.test(command)) return 'a front end';
  if (/(^|&& )(pytest|jest|vitest|playwright|go test)( |$)/.test(command)) return 'a test suite';
  return Object.keys(LEFT_OUT).find((what) => LEFT_OUT[what]!.test(nameImage(image)));
}
