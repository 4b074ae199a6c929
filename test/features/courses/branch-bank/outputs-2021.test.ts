import { checkBranchOutput } from '../../../support/systems/branch-bank-output.js';

describe('the 2021 format, which lists the stages of each request', () => {
  const input = JSON.stringify([
    { id: 1, type: 'customer', events: [{ id: 1, interface: 'deposit', money: 50 }] },
    { id: 2, type: 'customer', events: [{ id: 2, interface: 'withdraw', money: 500 }] },
    ...[1, 2, 3].map((id) => ({ id, type: 'branch', balance: 100 })),
  ]);
  const event = (id: number, name: string, clock: number) => ({ id, name, clock });
  const lists = () => [
    {
      pid: 1,
      data: [
        event(1, 'deposit_request', 2),
        event(1, 'deposit_execute', 3),
        event(1, 'deposit_propagate_response', 6),
        event(1, 'deposit_propagate_response', 7),
        event(1, 'deposit_response', 8),
      ],
    },
    {
      pid: 2,
      data: [
        event(2, 'withdraw_request', 2),
        event(2, 'withdraw_execute', 3),
        event(2, 'withdraw_response', 4),
        event(1, 'deposit_propagate_request', 5),
        event(1, 'deposit_propagate_execute', 6),
      ],
    },
    { pid: 3, data: [event(1, 'deposit_propagate_request', 4), event(1, 'deposit_propagate_execute', 5)] },
  ];

  function check2021(change: (output: ReturnType<typeof lists>) => unknown[] = (output) => output) {
    return checkBranchOutput(JSON.parse(input), change(lists()));
  }

  test('accepts a correct output and checks the lists by event ID', () => {
    expect(check2021()).toEqual({ verdict: 'pass', violations: [] });
    const byEvent = { eventid: 1, data: lists().flatMap(({ data }) => data.filter(({ id }) => id === 1)) };
    const other = { eventid: 2, data: lists()[1]!.data.slice(0, 3) };
    expect(check2021((output) => [...output, byEvent, other])).toEqual({ verdict: 'pass', violations: [] });
    expect(check2021((output) => [...output, byEvent, { ...other, data: other.data.slice(1) }]).violations).toEqual([
      'protocol/misprint: the lists by event ID are missing an entry for event 2 with clock 2.',
    ]);
  });

  test('rejects a receive clock that is too low, a missing propagation and a wrong name', () => {
    const early = check2021((output) => {
      output[2]!.data[0]!.clock = 3;
      return output;
    });
    expect(early.violations).toEqual([
      'lamport-clock/receive: branch-3 consumed a message with clock 3 and then reported clock 3. Expected more than 3.',
    ]);
    const response = check2021((output) => {
      output[0]!.data[3]!.clock = 6;
      output[0]!.data[2]!.clock = 5;
      return output;
    });
    expect(response.violations.map((line) => line.split(':')[0])).toEqual([
      'lamport-clock/receive',
      'lamport-clock/receive',
    ]);
    expect(check2021((output) => output.slice(0, 2)).violations).toEqual([
      'protocol/misprint: the output has no events for branch-3.',
      'protocol/misprint: branch-1 receives a message for event 1 that no branch sent to it.',
    ]);
    expect(
      check2021((output) => [{ pid: 3, data: [event(1, 'withdraw_propagate_request', 4)] }, ...output.slice(0, 2)])
        .violations[0],
    ).toBe('protocol/misprint: branch-3 lists event 1 as "withdraw", but the input has "deposit".');
  });
});
