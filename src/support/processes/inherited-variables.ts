/**
 * What the user's programs inherit of the caller's environment. A test crashes and repeats a program at will, and saves what it
 * prints, so the program must get no secret and no address of a real server, unless the user's file lists it under `inheritEnv`.
 *
 * A member is an ordinary service, which may take an address from any variable, so it gets only the basic ones. A node is written
 * for Touchstone, and gets all that do not look secret.
 */

import { addSecretVariables, findVariableSecrets } from '../secrets/redact.js';

type Variables = Record<string, string>;

/** These say who the user is, and where a toolchain, its packages and their indexes are. None selects an application's configuration. */
const BASIC_VARIABLES = new Set(
  `HOME USER LOGNAME TMPDIR XDG_CACHE_HOME XDG_CONFIG_HOME XDG_DATA_HOME SSL_CERT_FILE SSL_CERT_DIR
  LD_LIBRARY_PATH DYLD_LIBRARY_PATH DYLD_FALLBACK_LIBRARY_PATH LOCALE_ARCHIVE NIX_LD NIX_LD_LIBRARY_PATH
  CC CXX CPATH LIBRARY_PATH PKG_CONFIG_PATH SDKROOT
  NODE_PATH NODE_OPTIONS NODE_EXTRA_CA_CERTS COREPACK_HOME PNPM_HOME BUN_INSTALL DENO_DIR
  PYTHONPATH PYTHONHOME PYTHONUSERBASE VIRTUAL_ENV CONDA_PREFIX UV_CACHE_DIR UV_PROJECT_ENVIRONMENT UV_PYTHON_INSTALL_DIR
  PIP_CONFIG_FILE PIP_INDEX_URL PIP_EXTRA_INDEX_URL PIP_FIND_LINKS PIP_CERT UV_INDEX UV_INDEX_URL UV_DEFAULT_INDEX
  NPM_CONFIG_REGISTRY npm_config_registry COREPACK_NPM_REGISTRY REQUESTS_CA_BUNDLE CURL_CA_BUNDLE GIT_SSL_CAINFO
  GOPRIVATE GONOSUMDB GOSUMDB MAVEN_OPTS MAVEN_ARGS
  JAVA_HOME CLASSPATH JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS MAVEN_HOME GRADLE_USER_HOME
  GEM_HOME GEM_PATH RUBYLIB RUBYOPT BUNDLE_PATH BUNDLE_GEMFILE BUNDLE_APP_CONFIG BUNDLE_WITHOUT
  PHPRC PHP_INI_SCAN_DIR COMPOSER_HOME PERL5LIB DOTNET_ROOT ERL_LIBS MIX_HOME HEX_HOME
  GOROOT GOPATH GOCACHE GOMODCACHE GOFLAGS GOPROXY GOTOOLCHAIN CGO_ENABLED CARGO_HOME CARGO_TARGET_DIR RUSTUP_HOME RUSTUP_TOOLCHAIN
  ASDF_DIR ASDF_DATA_DIR MISE_DATA_DIR NVM_DIR VOLTA_HOME NODENV_ROOT NODENV_VERSION PYENV_ROOT PYENV_VERSION
  RBENV_ROOT RBENV_VERSION JENV_ROOT JENV_VERSION`.split(/\s+/),
);
const UTF8_LOCALE = process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8';

const STORES =
  'postgres(?:ql)?|mysql|mariadb|rediss?|valkey|memcached?|mongo(?:db)?|nats|amqps?|rabbitmq|kafka|etcd|' +
  'elasticsearch|opensearch|cassandra|clickhouse|couchdb|influxdb|neo4j|zookeeper|minio';
/** A database or a broker often needs no login, so its address gives as much access as a password. */
const STORE_URL = new RegExp(String.raw`\b(?:(?:${STORES})(?:\+\w+)?://|jdbc:\w+:)`, 'i');
const STORE_VARIABLE = new RegExp(
  `(?:^|_)(?:${STORES}|database|db)_(?:\\w+_)?(?:ur[il]|host(?:name)?|addr(?:ess)?|server|broker|endpoint)s?$|` +
    '^PG(?:HOST|HOSTADDR|SERVICE)$|^NATS_(?:USER|CREDS|NKEY|CERT)$',
  'i',
);

function looksSecret(name: string, value: string): boolean {
  return STORE_VARIABLE.test(name) || STORE_URL.test(value) || findVariableSecrets(name, value).length > 0;
}

/** Returns the caller's environment without the TOUCHSTONE_ variables, which are meant for no program of the user's. */
export function readCallerVariables(): Variables {
  return selectVariables(process.env, (name) => !name.startsWith('TOUCHSTONE_'));
}

export function pickVariables(variables: Variables, names: readonly string[] = []): Variables {
  return selectVariables(variables, (name) => names.includes(name));
}

/** Returns what a node, a client, a whole program, their build or an outside command inherits. */
export function inheritForNode(inheritEnv?: readonly string[]): Variables {
  return inherit(() => true, inheritEnv);
}

/** Returns what the members, their commands and their adapter inherit. The caller adds PATH. */
export function inheritForMember(inheritEnv?: readonly string[]): Variables {
  return { LANG: UTF8_LOCALE, ...inherit((name) => BASIC_VARIABLES.has(name), inheritEnv) };
}

function inherit(isUsual: (name: string) => boolean, inheritEnv: readonly string[] | undefined): Variables {
  const all = readCallerVariables();
  const listed = pickVariables(all, inheritEnv);
  addSecretVariables(listed);
  return { ...selectVariables(all, (name, value) => isUsual(name) && !looksSecret(name, value)), ...listed };
}

function selectVariables(all: NodeJS.ProcessEnv, isSelected: (name: string, value: string) => boolean): Variables {
  const selected: Variables = {};
  for (const [name, value] of Object.entries(all))
    if (value !== undefined && isSelected(name, value)) selected[name] = value;
  return selected;
}
