import type { EventLine } from '../../../history/event.js';
import { createMemberEventReader } from './member-events.js';

function read(text: string): EventLine[] {
  const events: EventLine[] = [];
  createMemberEventReader({ record: (event) => events.push(event), onRoleChange() {} })([
    { member: 'n0', life: 1, text },
  ]);
  return events;
}

const REACHED = { kind: 'reached', name: 'a' };
const DECLARED = { ...REACHED, hit: false };
const FAILED = { kind: 'assert', name: 'a', ok: false };

test.each([
  [{ assert_type: 'always' }, [FAILED, REACHED]],
  [{ assert_type: 'always', hit: false }, [DECLARED]],
  [{ assert_type: 'always', must_hit: false, condition: true }, [{ ...FAILED, ok: true }]],
  [{ assert_type: 'always', message: 'Go application under test compiled with CGO enabled' }, []],
  [{ assert_type: 'sometimes' }, [DECLARED]],
  [{ assert_type: 'sometimes', condition: true }, [REACHED]],
  [{ assert_type: 'reachability', condition: true }, [REACHED]],
  [{ assert_type: 'reachability', must_hit: false }, [FAILED]],
  [{ assert_type: 'reachability', must_hit: false, hit: false }, []],
])('translates the Antithesis assertion %j', (fields, expected) => {
  const assertion = { message: 'a', condition: false, hit: true, must_hit: true, details: null, ...fields };
  const events = read(JSON.stringify({ antithesis_assert: assertion }));
  expect(events.map(({ body }) => JSON.parse(body as string).event)).toEqual(expected);
});

test("ignores an SDK's other lines", () => {
  expect(read('{"antithesis_sdk": {"protocol_version": "1.1.0"}}')).toEqual([]);
});

test('keeps large integers exact', () => {
  expect(read('{"kind":"agree","key":1,"value":9007199254740993}')[0]!.body).toContain('9007199254740993');
});

test.each(['null', '[1]', '{"kind":', '{}', '{"antithesis_assert":1}'])('records that %s cannot be read', (line) => {
  expect(read(line)).toMatchObject([{ why: expect.stringContaining(line) }]);
});

test('records that an unknown kind cannot be read', () => {
  expect(read('{"kind":"asert"}')[0]!.why).toContain('unknown kind "asert"');
});
