// Asks the simulator whether a thread stalls at a lock or a system call.
#include "calls/calls.h"

static bool is_call_armed[CALL_COUNT];

void arm_call_stalls(void) {
  for (int i = 0; i < settings.stalled_calls.count; i++)
    for (int number = 0; number < CALL_COUNT; number++)
      if (equals(name_of_call(number), settings.stalled_calls.items[i])) is_call_armed[number] = true;
}

static bool apply_stall_answer(Thread *thread) {
  const char *answer = await_answer()->payload;
  long length = parse_number(answer);
  if (length > 0) hold(thread, shared->now + length);
  return !equals(answer, "-");
}

bool stall_at_site(Thread *thread, unsigned site) {
  if (is_healed) return false;
  if (!threads->next) return true;
  send_frame("ask site %u %ld", site, shared->now);
  return apply_stall_answer(thread);
}

void stall_at_call(Thread *thread) {
  unsigned long number = thread->call.number;
  if (is_healed || !threads->next || number >= CALL_COUNT || !is_call_armed[number]) return;
  send_frame("ask call %s %ld", name_of_call(thread->call.number), shared->now);
  is_call_armed[number] = apply_stall_answer(thread);
}
