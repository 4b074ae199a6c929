// The CPU time against which timers and RLIMIT_CPU count. The host's would differ between runs.
//
// Computing takes no virtual time, but system calls and readings of the clock do. A thread is charged for the virtual time of
// its turns, and for the yields and naps that stand in for its busy loops. It is never charged for a wait. The CPU clocks
// show the age of the incarnation instead, so no thread uses CPU time faster than they advance.
#include <sys/resource.h>

#include "calls/calls.h"

// No nap or doze is longer. Any time beyond that has passed while the machine was paused.
#define LONGEST_BUSY_GAP SECOND
// A negative clock ID has the inverted ID of a process or thread in its upper bits. That ID is 0 for the caller.
enum { CLOCK_ID_SHIFT = 3, THREAD_CLOCK_BIT = 4 };

// As in Linux, each SIGXCPU raises the soft limit by a second.
static void enforce_cpu_limit(Process *process) {
  rlim_t seconds = process->cpu_time / SECOND;
  if (seconds >= process->cpu_limit.rlim_max) {
    kill(process->pid, SIGKILL);
    reap_killed_processes();
  } else if (seconds >= process->cpu_limit.rlim_cur) {
    process->cpu_limit.rlim_cur++;
    kill(process->pid, SIGXCPU);
    notify_of_signal(process->pid, 0);
  } else {
    return;
  }
  note_disturbance();
}

long take_busy_time(Thread *thread) {
  long time = thread->busy_since == 0 ? 0 : MIN(shared->now - thread->busy_since, LONGEST_BUSY_GAP);
  thread->busy_since = 0;
  return time;
}

void charge_cpu_time(Thread *thread, long time) {
  // A start-up is free, because a process that is restored from a snapshot skips it.
  if (thread->state == DEAD || startup_phase != STARTED) return;
  thread->cpu_time += time;
  thread->process->cpu_time += time;
  enforce_cpu_limit(thread->process);
}

CpuAccount find_cpu_account(const Thread *thread, int clock) {
  bool is_thread = clock < 0 ? clock & THREAD_CLOCK_BIT : clock == CLOCK_THREAD_CPUTIME_ID;
  int id = clock < 0 ? ~(clock >> CLOCK_ID_SHIFT) : 0;
  if (id == 0) id = is_thread ? thread->tid : thread->process->pid;
  return (CpuAccount){id, is_thread};
}

long read_cpu_account(CpuAccount account) {
  const Thread *thread = find_thread(account.id);
  return !thread ? 0 : account.is_thread ? thread->cpu_time : thread->process->cpu_time;
}

static Outcome exchange_cpu_limit(Thread *thread, Process *process, long new_address, long old_address) {
  struct rlimit old = process->cpu_limit, limit = old;
  if (new_address != 0 && !READ(thread, new_address, limit)) return finish(thread, -EFAULT);
  if (limit.rlim_cur > limit.rlim_max) return finish(thread, -EINVAL);
  if (limit.rlim_max > old.rlim_max) return finish(thread, -EPERM);
  process->cpu_limit = limit;
  return old_address == 0 ? finish(thread, 0) : FINISH_WITH(thread, old_address, old);
}

Outcome use_cpu_limit(Thread *thread, const long *args) {
  if (thread->call.number == SYS_prlimit64) {
    const Thread *target = (int)args[0] == 0 ? thread : find_thread((int)args[0]);
    return target ? exchange_cpu_limit(thread, target->process, args[2], args[3]) : finish(thread, -ESRCH);
  }
  if (args[1] == 0) return finish(thread, -EFAULT);
  bool is_setting = thread->call.number == SYS_setrlimit;
  return exchange_cpu_limit(thread, thread->process, is_setting ? args[1] : 0, is_setting ? 0 : args[1]);
}
