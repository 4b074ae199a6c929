/**
 * An application may be correct only under its server's settings, such as the isolation level, so these are copied from the
 * command and from configuration files. The others concern the container, or would conflict with those of the group.
 */

import { splitShellWords, unquoteShellWord } from '../../../support/processes/shell-words.js';
import { escapeMemberTemplate } from '../../clusters/adapter/api/member-template.js';
import { locateContainerPath } from './container.js';
import { formatRepositoryPath, type Repository } from './repository.js';
import type { PlannedService } from './services.js';

interface SettingsFormat {
  file: string;
  heading?: string;
  /** The names that are copied, in lower case and with dashes. */
  kept: RegExp;
  formatLine(name: string, value: string): string;
}

const FORMATS: Readonly<Record<string, SettingsFormat | undefined>> = {
  postgres: {
    file: 'extra.conf',
    kept: /^(default-transaction-isolation|(lock|deadlock|statement|idle-in-transaction-session)-timeout|max-(connections|prepared-transactions)|wal-level|timezone|search-path)$/,
    formatLine: (name, value) => `${name.replaceAll('-', '_')} = '${value.replaceAll("'", "''")}'`,
  },
  mysql: {
    file: 'extra.cnf',
    heading: '[mysqld]',
    kept: /^(transaction-isolation|sql-mode|innodb-(lock-wait-timeout|rollback-on-timeout|snapshot-isolation)|lower-case-table-names|event-scheduler|max-connections)$/,
    formatLine: (name, value) => `loose-${name} = "${value}"`,
  },
  redis: {
    file: 'extra.conf',
    kept: /^(notify-keyspace-events|databases|maxmemory(-policy)?)$/,
    formatLine: (name, value) => `${name} "${value}"`,
  },
};

/** The group has these already, or gets them with its login. */
const IMPLIED = /^(requirepass|user|pass|auth|js|jetstream|appendonly|port|p)$/;
const CONFIGURATION_PATH = /\.(cnf|conf)$|conf\.d$|^\/etc\/(mysql|postgresql|my\.cnf\.d)$|\/etc\/redis$/;

type Setting = [name: string, value: string];

const normalizeName = (name: string) => name.toLowerCase().replaceAll('_', '-');

export function convertServerSettings(repository: Repository, { store, container, contents }: PlannedService) {
  const format = FORMATS[store!.use];
  const isKept = ([name]: Setting) => format?.kept.test(normalizeName(name));
  const comments: string[] = [];
  const todos: string[] = [];
  const configured = container.layers.flatMap(({ to }) => {
    const path = CONFIGURATION_PATH.test(to) && locateContainerPath(repository, container, to);
    if (!path || !format) return [];
    const text = repository.read(path);
    const shown = formatRepositoryPath(repository, path);
    if (text === undefined)
      todos.push(`copy the settings of ${shown} that your code relies on to ${format.file} under "files"`);
    else comments.push(`Left out: the settings of ${shown} that are not under "files".`);
    return readSettingLines(text ?? '');
  });
  const inline = Object.entries(contents).flatMap(([to, text]) =>
    CONFIGURATION_PATH.test(to) ? readSettingLines(text) : [],
  );
  const options = readOptions(container.command);
  const ignored = new Set(options.flatMap((one) => (isKept(one) || IMPLIED.test(one[0]) ? [] : one[0])));
  if (ignored.size > 0)
    comments.push(
      `Left out: the server's options ${Array.from(ignored, (name) => (name.length === 1 ? `-${name}` : name)).join(', ')}.`,
    );
  const lines = [...configured, ...inline, ...options]
    .filter(isKept)
    .map(([name, value]) => format!.formatLine(normalizeName(name), value));
  const text = escapeMemberTemplate([format?.heading ?? [], lines, ''].flat().join('\n'));
  return { comments, todos, files: lines.length > 0 ? { [format!.file]: text } : undefined };
}

function readSettingLines(text: string): Setting[] {
  const lines = text.matchAll(/^[ \t]*([\w-]+)[ \t]*=?([^#\n]*)/gm);
  return Array.from(lines, ([line, name, value]) => [
    name,
    line.trim() === name ? 'on' : unquoteShellWord(value.trim()),
  ]);
}

/** Reads `--name=value`, `--name value`, `--name` and PostgreSQL's `-c name=value`. */
function readOptions(words: readonly string[]): Setting[] {
  if (/\b(ba)?sh$/.test(words[0] ?? '')) return readOptions(splitShellWords(words[2] ?? '').map(unquoteShellWord));
  return words.flatMap((word, i): Setting[] => {
    const next = words[i + 1]?.startsWith('-') ? undefined : words[i + 1];
    const option = (word === '-c' ? `-c${next}` : word).replace(/^-c ?(?=[\w.]+=)/, '--');
    const [, name, value = next ?? 'on'] =
      /^--?([a-z][\w.-]*)(?:[= ](.*))?$/is.exec(option.startsWith('--') ? option : word) ?? [];
    return name === undefined ? [] : [[name, value.replace(/^(['"])(.*)\1$/, '$2')]];
  });
}
