import { isSubjectAllowed, needsDenyFilter } from './permissions.js';

test('allows every subject if no permission is set', () => {
  expect(isSubjectAllowed(undefined, 'a.>')).toBe(true);
  expect(isSubjectAllowed({}, 'a')).toBe(true);
});

test('allows only subjects on the allow list, and lets the deny list override it', () => {
  const permission = { allow: ['a.*', 'b'], deny: ['a.secret'] };
  const subjects = ['a.x', 'a.*', 'b', 'a.secret', 'a.>', 'a', 'c'];
  expect(subjects.filter((subject) => isSubjectAllowed(permission, subject))).toEqual(['a.x', 'a.*', 'b']);
});

test('allows nothing if the allow list is empty', () => {
  expect(isSubjectAllowed({ allow: [] }, 'a')).toBe(false);
});

test('filters a subscription only if it has a wildcard and there is a deny list', () => {
  expect(needsDenyFilter({ deny: ['a.b'] }, 'a.*')).toBe(true);
  expect(needsDenyFilter({ deny: ['a.b'] }, 'a.c')).toBe(false);
  expect(needsDenyFilter({ allow: ['a.*'] }, 'a.*')).toBe(false);
  expect(needsDenyFilter(undefined, 'a.*')).toBe(false);
});
