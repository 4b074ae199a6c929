import { SECTION_READERS } from '../../../checkers/verdict/mapping/mapping.js';
import type { SystemSpec } from '../../history/header.js';
import type { SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

/** Completes the sentence "This could be checked if", for a check of the order of members' messages. */
export function describeSubjectEvidence(checker: string, { delivery }: SystemSpec): string | undefined {
  if (delivery?.subjects === undefined || !SECTION_READERS.delivery!.includes(checker)) return undefined;
  return `a simulated member reports "${delivery.deliver}", with ${delivery.id?.join(' and ')}, for two messages from other members`;
}

/** Validates the section `delivery`. In `spec`, each of its subjects becomes a message type. */
export function linkDelivery(source: SystemFileSource, { delivery, servers }: SystemDocument, spec: SystemSpec): void {
  if (delivery === undefined) return;
  const { messages = [], subjects, deliver, id } = delivery;
  const report = (message: string, expected: string) => source.report({ path: ['delivery'], message, expected });
  if (subjects === undefined) {
    if (messages.length === 0) report('"messages" is missing', 'message types, or NATS subjects under "subjects"');
    return;
  }
  if (servers === undefined) report('only the subjects of members are read', 'message types under "messages"');
  if (deliver === undefined || id === undefined)
    report(
      '"subjects" needs "deliver" and "id", because the traffic does not show when a message is handled',
      '{order: causal, subjects: [orders.*], deliver: handled, id: [order, subject]}',
    );
  spec.delivery = { ...delivery, messages: [...messages, ...subjects] };
}
