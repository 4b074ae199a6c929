import { isSubjectAllowed, needsDenyFilter } from './permissions.js';

test('without a permission everything is allowed', () => {
  expect(isSubjectAllowed(undefined, 'a.>')).toBe(true);
  expect(isSubjectAllowed({}, 'a')).toBe(true);
});

test('what is allowed is all that is allowed, and what is denied wins', () => {
  const permission = { allow: ['a.*', 'b'], deny: ['a.secret'] };
  const subjects = ['a.x', 'a.*', 'b', 'a.secret', 'a.>', 'a', 'c'];
  expect(subjects.filter((subject) => isSubjectAllowed(permission, subject))).toEqual(['a.x', 'a.*', 'b']);
});

test('an empty list allows nothing', () => {
  expect(isSubjectAllowed({ allow: [] }, 'a')).toBe(false);
});

test('only a wildcard beside a denial must be filtered', () => {
  expect(needsDenyFilter({ deny: ['a.b'] }, 'a.*')).toBe(true);
  expect(needsDenyFilter({ deny: ['a.b'] }, 'a.c')).toBe(false);
  expect(needsDenyFilter({ allow: ['a.*'] }, 'a.*')).toBe(false);
  expect(needsDenyFilter(undefined, 'a.*')).toBe(false);
});
