// Refuses a program that would keep the simulator busy for hours, or take the host's memory.
#include "calls/calls.h"

// A refusal names the calls among this many last ones.
enum { NAMED_CALLS = 64 };

[[noreturn]] static void refuse_loop(const Thread *thread, const bool is_named[CALL_COUNT]) {
  char names[1024] = "";
  int length = 0;
  for (int number = 0; number < CALL_COUNT && length < (int)sizeof names; number++)
    if (is_named[number]) length += snprintf(names + length, sizeof names - length, " %s", name_of_call(number));
  calling_pid = thread->process->pid;
  refuse("loop", "%ld%s", thread->busy_calls, names);
}

// Each call takes virtual time, so such a loop never looks like a hang, but a virtual second of it takes half a minute.
void count_busy_call(Thread *thread) {
  static bool is_named[CALL_COUNT];
  // A thread that only yields costs little, because it is held for longer each time.
  if (thread->call.number == SYS_sched_yield) return;
  thread->busy_calls = thread->state == READY ? thread->busy_calls + 1 : 0;
  if (thread->busy_calls <= settings.max_busy_calls - NAMED_CALLS) return;
  is_named[thread->call.number] = true;
  if (thread->busy_calls >= settings.max_busy_calls) refuse_loop(thread, is_named);
}

// Returns the sum of the fields, in bytes. The process may just have ended.
static long read_memory_fields(int pid, const char *file, const char *first, const char *second) {
  char text[4096];
  snprintf(text, sizeof text, "/proc/%d/%s", pid, file);
  SCOPED_FD fd = open(text, O_RDONLY);
  long size = fd < 0 ? 0 : read(fd, text, sizeof text - 1);
  text[MAX(size, 0)] = '\0';
  const char *fields[] = {strstr(text, first), strstr(text, second)};
  return fields[0] && fields[1] ? 1024 * (parse_number(fields[0] + strlen(first)) + parse_number(fields[1] + strlen(second))) : 0;
}

// Also sets `largest` to the process that has most.
static long sum_memory(const char *file, const char *first, const char *second, int *largest) {
  long total = 0;
  long most = 0;
  FOR_EACH_THREAD(thread) {
    if (!thread->process || thread->tid != thread->process->pid) continue;
    long size = read_memory_fields(thread->tid, file, first, second);
    total += size;
    if (size > most) *largest = thread->tid;
    most = MAX(most, size);
  }
  return total;
}

// A page is used when it is first touched, which no call shows. So this runs in real time, and changes no run that it lets pass.
void check_memory_use(void) {
  int largest = 0;
  if (sum_memory("status", "\nRssAnon:", "\nRssShmem:", &largest) <= settings.max_memory) return;
  // This is slow, but counts a page only once if processes share it.
  if (sum_memory("smaps_rollup", "\nPss_Anon:", "\nPss_Shmem:", &largest) <= settings.max_memory) return;
  calling_pid = largest;
  refuse("memory", "%ld", settings.max_memory >> 20);
}
