import { dirname } from 'node:path';
import { usersSchema } from '../../../scenario/schema/steps.js';
import type { SystemSection } from '../../../scenario/system-file/section.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import { clusterOf, listMemberGroups, type MembersSection } from '../adapter/api/members.js';
import { listPatternFields, listPrintPatterns } from '../adapter/api/prints.js';
import { adaptToMembers } from '../banks/variants.js';
import { addMemberSecrets, addRequestSecrets } from '../members/cluster-layout.js';
import { readServerVersion } from '../members/requirements.js';
import { listSetupProblems } from '../members/setup-problems.js';
import { OUTSIDE_SCHEMA } from '../outside/schema.js';
import type { ClusterDocument } from './document.js';
import { expandEnvFiles, expandEnvReferences } from './env-files.js';
import { expandGroupFiles } from './group-files.js';
import { declarePrintedEvents } from './member-terminals.js';
import { compileMembers } from './members.js';
import { MEMBERS_SCHEMA } from './members-schema.js';
import { REQUEST_PROPERTIES, REQUEST_SETTINGS_SCHEMA } from './request-schema.js';
import { compileRequests, fitLimitsToRequests, withRequestTemplate } from './requests.js';
import { declareUsers, listNamedUsers } from './users.js';

const ADAPTER_SCHEMA = {
  description: 'The JavaScript or TypeScript module that connects clients to the members, relative to this file.',
  type: 'string',
  minLength: 1,
};
const USER_SCHEMA = usersSchema(
  'The user whose cookies and results of `given` it has. With a list, two users also race.',
);

/** The servers that Touchstone starts, and how clients reach them. */
export const membersSystemSection: SystemSection<ClusterDocument> = {
  name: 'members',
  keys: [
    { name: 'requests', schema: REQUEST_SETTINGS_SCHEMA, after: 'given' },
    { name: 'members', schema: MEMBERS_SCHEMA, after: 'checks', isLocated: true },
    { name: 'adapter', schema: ADAPTER_SCHEMA, after: 'members', isLocated: true },
  ],
  operationKeys: Object.entries({ user: USER_SCHEMA, ...REQUEST_PROPERTIES }).map(([name, schema]) => ({
    name,
    schema,
  })),
  isImplied: (document) => listNamedUsers(document).length > 0,
  expand(source, written) {
    const entries = Object.entries(written.operations ?? {}).map(([name, one]) => [
      name,
      one && withRequestTemplate(one),
    ]);
    const document = { ...written, ...(written.operations && { operations: Object.fromEntries(entries) }) };
    if (written.members === undefined) return document;
    const expanded = { ...document, ...expandMembers(source, written.members) };
    return isService(expanded) ? withServiceFaults(expanded) : expanded;
  },
  adaptBase: (base, { members }) => (members === undefined ? base : adaptToMembers(base, members)),
  declare({ source, document, definitions, operations, spec }) {
    declareUsers(source, document, definitions, operations);
    if (document.members !== undefined) declarePrintedEvents(source, document.members, spec);
  },
  compile({ source, document, definitions, operations, spec, base }, configSchema) {
    const requests = compileRequests(source, document, definitions, Object.keys(operations));
    const limits = fitLimitsToRequests(source, document.limits, requests);
    return {
      ...compileMembers(source, document, spec, configSchema, base, requests),
      ...(limits && { limits }),
      // The faults of the reference scenarios are too short for real servers.
      inheritsScenariosOf: undefined,
    };
  },
  // Checking a history needs no program, so these alone are errors only when a run is planned.
  addErrors(source, system) {
    const cluster = clusterOf(system);
    // The host is not known yet, and the checks for real time assume less.
    for (const problem of cluster ? listSetupProblems(cluster, false) : []) source.report(problem);
  },
  open(system) {
    const { members, requests } = clusterOf(system)!;
    addMemberSecrets(members);
    addRequestSecrets(requests);
  },
};

export const outsideSystemSection: SystemSection<ClusterDocument> = {
  name: 'outside',
  keys: [{ name: 'outside', schema: OUTSIDE_SCHEMA, after: 'adapter' }],
  compile: ({ source, document }) => ({
    outside: { ...document.outside, folder: dirname(source.file) },
    // The faults of the reference scenarios would hit only the adapters.
    inheritsScenariosOf: undefined,
  }),
};

function expandMembers(
  source: SystemFileSource,
  written: MembersSection,
): Pick<ClusterDocument, 'members' | 'servers'> {
  const withValues = expandEnvReferences(source, written, ['members']);
  const members = expandEnvFiles(source, expandGroupFiles(source, withValues, readServerVersion));
  const groups = listMemberGroups(members).map(({ group }) => group);
  // Other mistakes do not keep the compiler from finding more.
  if (groups.some(({ command }) => command === undefined)) source.throwIfInvalid();
  const patterns = groups.flatMap(({ prints }) => listPrintPatterns(prints));
  return { members, servers: { printed: patterns.map((one) => ({ kind: one.kind, fields: listPatternFields(one) })) } };
}

/** A service has requests over HTTP or NATS, has a store, or has no checks of its own. */
function isService({ members, operations = {}, checks, model }: ClusterDocument): boolean {
  const hasRequests = Object.values(operations).some((one) => one?.template !== undefined);
  return (
    hasRequests ||
    listMemberGroups(members!).some(({ group }) => group.state !== undefined) ||
    (checks ?? model) === undefined
  );
}

/**
 * Every service is restarted now and then, and loses connections. So it must tolerate both, unless its file says otherwise. What any
 * other cluster survives is for its file to state.
 */
export function withServiceFaults<Document extends ClusterDocument>(document: Document): Document {
  if (document.members === undefined || document.extends !== undefined) return document;
  return { ...document, tolerates: { crashes: true, loss: true, ...document.tolerates } };
}
