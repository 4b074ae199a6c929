import type { Verdict } from '../../../checkers/base/verdict.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { type EditableEvent, editableEventsOf } from '../../../src/features/selftest/editable-event.js';
import { createHistoryEditor, type HistoryEditor } from '../../../src/features/selftest/history-editor.js';
import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

/** One way in which a correct node may report badly. */
export interface Damage {
  /** For example `drop post.account`, `rename ACCEPT` or `omit hold`, followed by the events that it is applied to. */
  name: string;
  /** The kind of local event or the message type. */
  subject: string;
  apply(editor: HistoryEditor): void;
}

export function simulateHistory(scenario: string): History {
  return checkInSimulation(parseScenario(scenario, 'test.yaml', SCENARIO_CONTEXT)).log!;
}

/**
 * Lists the damage to try for every kind of local event and every message type that nodes publish in a history: each
 * required field misspelled, the name changed, and a local event omitted. Each is applied to all such events, and to
 * the single events that `pick` chooses.
 */
export function listDamage(history: History, pick: (events: EditableEvent[]) => EditableEvent[]): Damage[] {
  const { spec, nodes } = history.header;
  const all = editableEventsOf(history);
  const published = all.filter(({ node }) => nodes.includes(node!));
  const subjects = [
    ...Object.entries(spec.events).map(([name, { fields }]) => ({
      name,
      schema: fields,
      events: published.filter(({ v, k }) => v === 'node' && k === name),
    })),
    ...Object.entries(spec.messages).map(([name, { body }]) => ({
      name,
      schema: body,
      events: published.filter(({ k, type }) => k === 'send' && type === name),
    })),
  ];
  return subjects.flatMap(({ name: subject, schema, events }) => {
    if (events.length === 0) return [];
    const isLocal = events[0].v === 'node';
    const edits: Record<string, (editor: HistoryEditor, event: EditableEvent) => void> = {
      [`rename ${subject}`](editor, { id }) {
        if (isLocal) editor.set(id, { k: 'other' });
        editor.setBody(id, { [isLocal ? 'kind' : 'type']: 'other' });
      },
    };
    if (isLocal) edits[`omit ${subject}`] = (editor, { id }) => editor.drop(id);
    for (const field of (schema as { required?: string[] }).required ?? [])
      edits[`misspell ${subject}.${field}`] = (editor, event) => {
        for (const { id, body } of [event, ...resultsFrom(all, event)])
          editor.setBody(id, { [field]: undefined, [`${field}_`]: body[field] });
      };
    return Object.entries(edits).flatMap(([name, edit]) =>
      [events, ...pick(events).map((event) => [event])].map((chosen, i) => ({
        name: `${name} (${i === 0 ? 'all' : `event ${chosen[0].id}`})`,
        subject,
        apply(editor: HistoryEditor) {
          for (const event of chosen) edit(editor, event);
        },
      })),
    );
  });
}

/** A client copies a reply into the result of its operation, so damage to the reply shows there too. */
function resultsFrom(all: readonly EditableEvent[], reply: EditableEvent): EditableEvent[] {
  if (!reply.type?.endsWith('_ok')) return [];
  const fields = Object.keys(reply.body).filter(
    (field) => !['type', 'msg_id', 'in_reply_to', 'clock', 'vclock'].includes(field),
  );
  const isCopy = ({ body }: EditableEvent) =>
    fields.every((field) => JSON.stringify(body[field]) === JSON.stringify(reply.body[field]));
  const result = all.find(
    (event) => event.id > reply.id && event.k === 'ok' && event.node === reply.to && isCopy(event),
  );
  return result === undefined ? [] : [result];
}

export function editHistory(history: History, apply: Damage['apply']): History {
  const editor = createHistoryEditor(history, editableEventsOf(history), false);
  apply(editor);
  return parseHistory(editor.bytes(), 'damaged');
}

/** Runs the history's checks. `accusations` lists the violated rules other than those of `protocol`. */
export function checkDamaged(history: History): { checks: Verdict[]; accusations: string[] } {
  const checks = runCheckers(history, history.header.checks);
  return { checks, accusations: violatedRules(checks).filter((rule) => !rule.startsWith('protocol/')) };
}
