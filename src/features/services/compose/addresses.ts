/**
 * Writes variables and commands as templates, with placeholders for the addresses of services. Without namespaces, names do
 * not resolve and ports differ. A host is only replaced together with its port: a loopback address with the usual port would
 * lead to the user's own server.
 */

import { spliceShWord } from '../../../support/processes/quote-for-sh.js';
import { escapeMemberTemplate } from '../../clusters/adapter/api/member-template.js';
import type { GroupLogin } from '../../clusters/adapter/api/members.js';
import { ENV_REFERENCE } from '../../clusters/definition/env-file.js';
import { FOLDER_MARK, mapContainerPaths } from './command-paths.js';
import { type Repository, revealEnvReferences } from './repository.js';
import { LISTENING_PORT, OWN_PORT_VARIABLE, type PlannedService } from './services.js';
import { WORKER_VARIABLE } from './workers.js';

/** A service that others can reach. */
export interface AddressTarget {
  service: PlannedService;
  /** Absent for the members that serve clients. */
  group: string | undefined;
  login: GroupLogin;
}

/** A host with a port, or the host of a URL or of a data source name in Go. */
const ADDRESS =
  /(?<=^|[\s,='"@(]|\/\/)([A-Za-z][\w.-]*):(\d+)(?![\w.]|[^\s/,]*@)|(?<=:\/\/(?:[^\s/]*@)?|@tcp\()([A-Za-z][\w.-]*)(?=$|[\s/?,)'"])/g;
/** A URL or a data source name in which nothing but the password can be a secret. */
const PLAIN_URL =
  /^((?:[\w+:]+:\/\/)?)(?:([\w.-]*)(?::(.*))?@)?((?:tcp\()?[\w.-]+(?::\d+)?\)?(?:\/[\w-]*)?(?:[?&](?:ssl\w*mode|schema|charset|collation|parseTime|loc|multiStatements|tls|connection_limit|\w*timeout)=[\w%-]*)*)$/i;

export function createAddressWriter(repository: Repository, targets: AddressTarget[]) {
  const reveal = (text: string) => revealEnvReferences(repository, text);
  const findTarget = (host: string) => targets.find(({ service }) => [service.name, ...service.aliases].includes(host));
  const portOf = ({ service }: AddressTarget) => service.store?.port[0] ?? 'http';
  const within = ({ group }: AddressTarget, template: string) => `{first${group ? ` ${group}` : ''}:${template}}`;

  function replaceAddresses(text: string): string {
    return text
      .replace(/\bhost=(\S+)(.*?) port=(\d+)/g, (all, host, between, port) => {
        const target = findTarget(host);
        if (target?.service.port !== Number(port)) return all;
        return `host=${within(target, '{host}')}${between} port=${within(target, `{port.${portOf(target)}}`)}`;
      })
      .replace(ADDRESS, (all, host, port, bare, at: number, whole: string) => {
        const target = findTarget(host ?? bare);
        if (target === undefined || target.service.port !== Number(port ?? target.service.store?.port[1] ?? 80))
          return all;
        const login = whole.endsWith('://', at) ? formatGeneratedLogin(target) : '';
        return within(target, `${login}{address.${portOf(target)}}`);
      });
  }

  /** Rewrites a URL that comes from a file of variables, if that copies no secret. */
  function rewriteHiddenUrl(url: string): string | undefined {
    const [, scheme, user, password, rest = ''] = PLAIN_URL.exec(url) ?? [];
    const target = findTarget(/^(?:tcp\()?([\w.-]*)/.exec(rest)![1]!);
    if (target === undefined || replaceAddresses(url) === url) return undefined;
    if (!target.service.store && /\/(?!(api|v\d)?$)/.test(rest)) return undefined;
    if (user === undefined) return replaceAddresses(url);
    const known = reveal(target.login.password ?? '');
    if (password !== known && password !== encodeURIComponent(known)) return undefined;
    const name = user !== '' && user === reveal(target.login.user ?? '') ? '{user}' : user;
    const address = replaceAddresses(`${scheme}@${rest}`).slice(scheme!.length);
    return scheme + within(target, `${name}:${scheme ? '{password.url}' : '{password}'}`) + address;
  }

  function writeText(text: string): string {
    const shown = text.replace(ENV_REFERENCE, (reference, _file, name: string) => {
      const value = reveal(reference);
      const isAddress = /PORT$/i.test(name) ? /^\d{1,5}$/.test(value) : /HOST|SERVER/i.test(name) && findTarget(value);
      return isAddress && reference !== text ? value : reference;
    });
    return replaceAddresses(escapeMemberTemplate(shown))
      .replace(ENV_REFERENCE, (reference) => rewriteHiddenUrl(reveal(reference)) ?? reference)
      .replaceAll(FOLDER_MARK, '{folder}');
  }

  /** `ownPort` is the number of the service's port `http`, if it has one. */
  function writeVariables({ variables, container }: PlannedService, ownPort?: number): Record<string, string> {
    const written: Record<string, string> = {};
    for (const [name, text] of Object.entries(variables)) {
      const [, host, port] = /^((?:0\.0\.0\.0)?:)?(\d+)$/.exec(reveal(text)) ?? [];
      const isPath = /(PATH|DIR|FILE|ROOT|HOME|CONFIG|FOLDER|SOURCE)$|MIGRATION/.test(name);
      if (OWN_PORT_VARIABLE.test(name) && Number(port) === ownPort) written[name] = `${host ?? ''}{port.http}`;
      else if (WORKER_VARIABLE.test(name) && reveal(text) !== '0') written[name] = '1';
      // A debugger's agent may wait for its client.
      else if (text.includes('-agentlib:jdwp')) written[name] = writeText(text.replace(/ ?-agentlib:jdwp\S*/, ''));
      else written[name] = writeText(isPath ? mapContainerPaths(repository, container, text) : text);
    }
    for (const [name, text] of Object.entries(variables)) {
      const portName = name.replace(/(HOST(NAME)?|SERVER|ADDR(ESS)?)$/, 'PORT');
      const target = portName === name ? undefined : findTarget(reveal(text));
      if (target === undefined) continue;
      if (Number(reveal(variables[portName] ?? '')) === target.service.port) {
        written[name] = within(target, '{host}');
        written[portName] = within(target, `{port.${portOf(target)}}`);
      } else if (target.group !== reveal(text)) written[name] = target.group ?? 'n1';
    }
    return written;
  }

  function writeCommand(command: string, ownPort?: number): string {
    return unquoteLogins(writeText(command)).replace(LISTENING_PORT, (all, before, port) =>
      Number(port) === ownPort ? `${before}{port.http}` : all,
    );
  }

  return { writeVariables, writeCommand };
}

/** Compose leaves such a store open, so its URLs lack the password that the group generates. */
function formatGeneratedLogin({ service: { store }, login }: AddressTarget): string {
  return store?.urlLogin !== undefined && login.password === undefined ? `{if password:${store.urlLogin}@}` : '';
}

/** These placeholders bring their own quotes, which would cancel those around them. */
export function unquoteLogins(command: string): string {
  return command.replace(/(?<![$\\])\{(?:user|password)\}/g, (word, at) => spliceShWord(command.slice(0, at), word));
}
