// Asks the simulator whether a thread stalls at a lock or a system call.
#include "calls/calls.h"

static bool is_call_armed[CALL_COUNT];

void arm_call_stalls(void) {
  for (int i = 0; i < settings.stalled_calls.count; i++)
    for (int number = 0; number < CALL_COUNT; number++)
      if (equals(name_of_call(number), settings.stalled_calls.items[i])) is_call_armed[number] = true;
}

static bool ask_for_stall(Thread *thread, const char *kind, const char *name) {
  long previous = last_frame_at;
  send_frame("ask %s %s %ld", kind, name, shared->now);
  const char *answer = await_answer()->payload;
  long length = parse_number(answer);
  if (length > 0) hold(thread, shared->now + length);
  else last_frame_at = previous;
  return !equals(answer, "-");
}

bool stall_at_site(Thread *thread, unsigned site) {
  if (is_healed) return false;
  char name[16];
  snprintf(name, sizeof name, "%u", site);
  return ask_for_stall(thread, "site", name);
}

void stall_at_call(Thread *thread) {
  unsigned long number = thread->call.number;
  if (is_healed || !threads->next || number >= CALL_COUNT || !is_call_armed[number]) return;
  is_call_armed[number] = ask_for_stall(thread, "call", name_of_call(thread->call.number));
}
