// Asks the simulator whether a thread stalls at a lock or a system call.
#include "calls/calls.h"

// The passes through one place for which the simulator has answered in advance. Any stall cancels those that are left.
typedef struct {
  long left, taken, stall_count, end;
} FreePasses;

static bool is_call_armed[CALL_COUNT];
static long stall_count;

void arm_call_stalls(void) {
  for (int i = 0; i < settings.stalled_calls.count; i++)
    for (int number = 0; number < CALL_COUNT; number++)
      if (equals(name_of_call(number), settings.stalled_calls.items[i])) is_call_armed[number] = true;
}

static bool take_free_pass(FreePasses *passes) {
  if (passes->left == 0 || passes->stall_count != stall_count || shared->now >= passes->end) return false;
  passes->left--;
  passes->taken++;
  return true;
}

static bool ask_for_stall(Thread *thread, const char *kind, const char *name, FreePasses *passes) {
  long previous = last_frame_at;
  send_frame("ask %s %s %ld %ld", kind, name, shared->now, passes->taken);
  const char *answer = await_answer()->payload;
  char *rest;
  long length = strtol(answer, &rest, 10);
  long left = strtol(rest, &rest, 10);
  *passes = (FreePasses){.left = left, .stall_count = stall_count, .end = *rest ? parse_number(rest) : NEVER};
  if (length > 0) {
    hold(thread, shared->now + length);
    stall_count++;
  } else {
    last_frame_at = previous;
  }
  return !equals(answer, "-");
}

bool stall_at_site(Thread *thread, unsigned site) {
  if (is_healed) return false;
  if (startup_phase != STARTED) return true;
  static FreePasses *by_site;
  static size_t site_count;
  if (site >= site_count) {
    size_t count = 2 * ((size_t)site + 1);
    by_site = resize(by_site, count * sizeof *by_site);
    memset(by_site + site_count, 0, (count - site_count) * sizeof *by_site);
    site_count = count;
  }
  if (take_free_pass(&by_site[site])) return true;
  char name[16];
  snprintf(name, sizeof name, "%u", site);
  return ask_for_stall(thread, "site", name, &by_site[site]);
}

void stall_at_call(Thread *thread) {
  unsigned long number = thread->call.number;
  if (is_healed || !threads->next || number >= CALL_COUNT || !is_call_armed[number]) return;
  static FreePasses by_call[CALL_COUNT];
  if (take_free_pass(&by_call[number])) return;
  is_call_armed[number] = ask_for_stall(thread, "call", name_of_call(thread->call.number), &by_call[number]);
}
