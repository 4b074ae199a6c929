import { type CustomModel, findModelProblem } from './user-model.js';

type State = { line: string[] };
type Api = {
  join: { args: { guest: string }; result: { admitted: boolean } };
  list: { result: { guests: string[] } };
};
/** As `init --system` generates it. */
type Protocol = { config: object; messages: { join: { guest: string }; join_ok: { admitted: boolean }; copy: State } };

const init = (): State => ({ line: [] });

/** Each line after `@ts-expect-error` must fail to compile, and all others must compile. */
const MODELS = [
  {
    init,
    operations: {
      join: ({ line }, { guest }) => ({ admitted: line.push(guest) < 3 }),
      list: ({ line }) => ({ guests: new Set(line) }),
    },
  } satisfies CustomModel<State, Api>,
  { init, operations: { join: ({ line }, { guest }) => void line.push(guest) } } satisfies CustomModel<State, Protocol>,
  { init, operations: { any: ({ owners }, { seat }) => ({ owner: owners[seat] }) } } satisfies CustomModel,
  // @ts-expect-error There is no such operation.
  { init, operations: { joim() {} } } satisfies CustomModel<State, Api>,
  // @ts-expect-error A message between nodes is no operation.
  { init, operations: { copy() {} } } satisfies CustomModel<State, Protocol>,
  // @ts-expect-error There is no such argument.
  { init, operations: { join: ({ line }, { name }) => void line.push(name) } } satisfies CustomModel<State, Api>,
  // @ts-expect-error There is no such field in the result.
  { init, operations: { join: () => ({ granted: true }) } } satisfies CustomModel<State, Api>,
  // @ts-expect-error A reply may be missing.
  { init, operations: { join: (_state, _args, reply) => ({ admitted: reply.admitted }) } } satisfies CustomModel<
    State,
    Api
  >,
];

test('the types find mistakes that loading a model cannot', () => {
  expect(MODELS.flatMap((model) => findModelProblem(model) ?? [])).toEqual([]);
});
