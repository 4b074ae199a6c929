// Reading virtual time, and sleeping in it.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>

#include "calls/calls.h"

// Longer times are cut to about 127 years, so that sums of them do not overflow.
#define MAX_SECONDS 4000000000L
#define SHORTEST_SLEEP (100 * MICROSECOND)
#define LONGEST_NAP (10 * MILLISECOND)
#define CLOCK_TICK (10 * MILLISECOND)

long read_time(const Thread *thread, long address, long unit) {
  struct timespec time;
  if (!READ(thread, address, time)) return -EFAULT;
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= SECOND / unit) return -EINVAL;
  return MIN(time.tv_sec, MAX_SECONDS) * SECOND + time.tv_nsec * unit;
}

bool write_time(const Thread *thread, long address, long ns, long unit) {
  struct timespec time = {ns / SECOND, ns % SECOND / unit};
  return WRITE(thread, address, time);
}

Outcome get_clock_time(Thread *thread, const long *args) {
  if (!is_valid_clock((int)args[0])) return finish(thread, -EINVAL);
  return finish(thread, write_time(thread, args[1], read_clock(shared, (int)args[0]), 1) ? 0 : -EFAULT);
}

Outcome get_time_of_day(Thread *thread, const long *args) {
  struct timezone utc = {0};
  WRITE(thread, args[1], utc);
  bool is_written = args[0] == 0 || write_time(thread, args[0], read_clock(shared, CLOCK_REALTIME), MICROSECOND);
  return finish(thread, is_written ? 0 : -EFAULT);
}

Outcome get_seconds(Thread *thread, const long *args) {
  long seconds = read_clock(shared, CLOCK_REALTIME) / SECOND;
  return finish(thread, args[0] == 0 || WRITE(thread, args[0], seconds) ? seconds : -EFAULT);
}

Outcome get_process_times(Thread *thread, const long *args) {
  struct tms times = {0};
  return finish(thread,
                args[0] == 0 || WRITE(thread, args[0], times) ? read_clock(shared, CLOCK_MONOTONIC) / CLOCK_TICK : -EFAULT);
}

Outcome get_usage(Thread *thread, const long *args) {
  struct rusage usage = {0};
  int who = (int)args[0];
  return who < RUSAGE_CHILDREN || who > RUSAGE_THREAD ? finish(thread, -EINVAL) : FINISH_WITH(thread, args[1], usage);
}

// A sleep may always last longer. A thread that does nothing but take very short naps is polling, as Go's monitor thread
// does every 20 µs, and would cause most of all stops.
static long next_nap(Thread *thread) {
  // With one core, Go runs nothing else during a blocking call until its monitor has woken twice.
  long longest = settings.cores == 1 ? LONGEST_NAP / 2 : LONGEST_NAP;
  thread->nap = MIN(MAX(SHORTEST_SLEEP, 10 * thread->nap), longest);
  return thread->nap;
}

void shorten_naps(Thread *thread) {
  long call = thread->call.number;
  if (call == SYS_nanosleep || call == SYS_clock_nanosleep || call == SYS_tgkill) return;
  // Go's monitor thread also signals other threads, and waits on a futex from which every message wakes it. On a single core, it
  // may stay slow.
  if (call != SYS_futex) thread->nap = 0;
  else if (settings.cores > 1) thread->nap = MIN(thread->nap, SHORTEST_SLEEP);
}

Outcome sleep_thread(Thread *thread, const long *args) {
  bool has_clock = thread->call.number == SYS_clock_nanosleep;
  int clock = has_clock ? (int)args[0] : CLOCK_MONOTONIC;
  bool is_absolute = has_clock && args[1] & TIMER_ABSTIME;
  const long *times = has_clock ? args + 2 : args;
  if (!thread->progress.has_waited) {
    long time = is_valid_clock(clock) ? read_time(thread, times[0], 1) : -EINVAL;
    if (time < 0) return finish(thread, time);
    note_sleep(thread, time);
    if (is_absolute) set_deadline(thread, clock, time);
    else set_timeout(thread, time < SHORTEST_SLEEP ? next_nap(thread) : time);
  }
  long rest = thread->progress.deadline - shared->now;
  if (rest <= 0) return finish(thread, 0);
  Outcome outcome = park(thread, (Wait){.state = WAITING});
  if (outcome == DONE && !is_absolute) write_time(thread, times[1], rest, 1);
  return outcome;
}

Outcome yield_call(Thread *thread, const long *args) {
  yield_thread(thread);
  return finish(thread, 0);
}
