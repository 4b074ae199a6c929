import { createStickyContacts } from './sticky-contacts.js';

const CLUSTER = ['n1', 'n2', 'n3'];

test('a timeout keeps a contact that has served another client meanwhile', () => {
  const contacts = createStickyContacts();
  const onTimeout = contacts.watch(CLUSTER);
  contacts.heardFrom('n1');
  onTimeout();
  expect(contacts.contactIn(CLUSTER)).toBe('n1');
});

test('many timeouts at a silent contact move on by one node', () => {
  const contacts = createStickyContacts();
  contacts.heardFrom('n1');
  for (const onTimeout of [contacts.watch(CLUSTER), contacts.watch(CLUSTER)]) onTimeout();
  expect(contacts.contactIn(['n3', 'n1', 'n2'])).toBe('n2');
  expect(contacts.contactIn(['n4', 'n5'])).toBe('n4');
});
