// Lets timers expire late, so that several share a step. It also lets Go's monitor thread rest while it is not needed.
#include <linux/futex.h>

#include "calls/calls.h"

enum { SLACK_DIVISOR = 4, NAP_SLACK_FACTOR = 6, YIELDS_OF_SPIN = 8 };

// The length of the first sleep of Go's monitor thread.
#define FIRST_NAP_OF_MONITOR (20 * MICROSECOND)
#define MONITOR_REST (250 * MILLISECOND)
#define REST_BESIDE_SPIN (10 * SECOND)
// The runtime itself never sleeps for longer.
#define LONGEST_RUNTIME_SLEEP (10 * MILLISECOND)

static bool has_slack(void) { return settings.timer_slack > 0 && startup_phase == STARTED; }

// An event loop waits only for what is left of a timer, so its longest recent wait says how fine its timers are.
static long find_usual_wait(Thread *thread, long wait) {
  if (thread->state != POLLING) return wait;
  if (wait >= thread->longest_wait || shared->now > thread->longest_wait_ends_at) {
    thread->longest_wait = wait;
    thread->longest_wait_ends_at = shared->now + 2 * MIN(wait, SLACK_DIVISOR * settings.timer_slack);
  }
  return thread->longest_wait;
}

long choose_slack(Thread *thread) {
  long call = thread->call.number;
  long wait = thread->wake_at - shared->now;
  // A monitor that does not rest is needed on time.
  if (!has_slack() || thread->wake_at == NEVER || thread->is_monitor) return 0;
  // A thread that naps is only polling, and can wait longer.
  if (thread->nap > 0 && (call == SYS_nanosleep || call == SYS_clock_nanosleep)) return NAP_SLACK_FACTOR * settings.timer_slack;
  // Such a short wait ends within the step.
  if (wait <= MILLISECOND) return 0;
  return MIN(find_usual_wait(thread, wait) / SLACK_DIVISOR, settings.timer_slack);
}

void note_sleep(Thread *thread, long length) {
  // Go keeps the length at the top of the stack.
  bool is_like_go = thread->call.number == SYS_nanosleep && thread->call.args[0] == (long)thread->registers.rsp;
  if (!thread->has_slept) thread->is_monitor = is_like_go && length == FIRST_NAP_OF_MONITOR;
  thread->has_slept = true;
}

bool is_resting(const Thread *thread) { return thread->rests_until > shared->now; }

// A goroutine in a blocking call may hold a core that others need. Only the monitor can take it away.
static bool is_in_blocking_call(const Thread *thread) {
  long call = thread->call.number;
  if (thread->state == READY || thread->state == DEAD || call == SYS_futex || call == SYS_epoll_pwait) return false;
  return thread->wake_at > shared->now + LONGEST_RUNTIME_SLEEP;
}

// Go's runtime makes these calls without offering the thread's core to others.
static bool keeps_core_in(const Syscall *call) {
  long number = call->number;
  if (number == SYS_futex) return call->args[1] == FUTEX_WAKE_PRIVATE;
  return number == SYS_clone || number == SYS_rt_sigprocmask || number == SYS_mmap || number == SYS_sched_yield;
}

void note_call_for_cores(Thread *thread) { thread->has_kept_core &= keeps_core_in(&thread->call); }

void note_code_for_cores(Thread *thread) {
  if (!thread->has_kept_core) thread->has_core_since = shared->now;
  thread->has_kept_core = true;
}

// The monitor preempts a goroutine that spins every 10 ms, after which the link must find out again that it does. That helps no
// other goroutine while a core is free. A program may use fewer cores than the machine has, so this needs evidence: a thread
// gives up a core just before it waits for the network, and that is not one of the cores that the spinning threads had by then.
static bool spins_beside_free_core(Thread *monitor) {
  if (startup_phase != STARTED) return false;
  int spinning = 0;
  long spinners_since = 0;
  const Thread *poller = nullptr;
  FOR_EACH_THREAD(thread) {
    if (thread->process != monitor->process) continue;
    if (thread->state == POLLING && thread->call.number == SYS_epoll_pwait) poller = thread;
    bool spins = thread->state == HELD && (thread->was_spinning || thread->yields >= YIELDS_OF_SPIN);
    bool may_hold_core =
        thread->state == HELD || (is_in_blocking_call(thread) && shared->now < thread->cycle.stopped_at + MONITOR_REST);
    if (!spins && may_hold_core) return false;
    if (!spins) continue;
    spinning++;
    spinners_since = MAX(spinners_since, thread->has_core_since);
  }
  if (spinning == 0 || !poller) return false;
  if (spinners_since < poller->cycle.stopped_at) monitor->known_cores = MAX(monitor->known_cores, spinning + 1);
  return spinning < monitor->known_cores;
}

// Every message would wake the monitor, although it has no work while a thread waits for the network.
void begin_rest(Thread *thread) {
  if (!thread->is_monitor || thread->state != WAITING) return;
  if (spins_beside_free_core(thread)) thread->rests_until = shared->now + REST_BESIDE_SPIN;
  else if (has_slack()) thread->rests_until = shared->now + MONITOR_REST;
}

static bool awaits_network(const Process *process) {
  bool is_polling = false;
  FOR_EACH_THREAD(thread) {
    if (thread->process != process) continue;
    if (thread->state == HELD || is_in_blocking_call(thread)) return false;
    is_polling |= thread->state == POLLING && thread->call.number == SYS_epoll_pwait;
  }
  return is_polling;
}

bool end_needed_rests(void) {
  bool has_ended = false;
  FOR_EACH_THREAD(thread) {
    if (!is_resting(thread) || (has_slack() && awaits_network(thread->process)) || spins_beside_free_core(thread)) continue;
    thread->rests_until = 0;
    has_ended = true;
  }
  return has_ended;
}

long earliest_wake_time(void) {
  long exact = find_doze_end();
  long latest = exact;
  // While a thread is in a sync or a stall, Go's monitor must wake on time to give its core to another.
  bool may_be_late = true;
  FOR_EACH_THREAD(thread) {
    may_be_late &= thread->state != HELD;
    if (is_resting(thread) || thread->cycle.dozes) continue;
    exact = MIN(exact, thread->wake_at);
    if (thread->wake_at != NEVER) latest = MIN(latest, thread->wake_at + thread->slack);
  }
  return may_be_late ? latest : exact;
}
