// Futexes, on which the locks and condition variables of every language wait. The seed chooses which waiter wakes.
#include <linux/futex.h>

#include "calls/calls.h"

// From Linux 5.14.
enum { LOCK_PI_WITH_CLOCK = 13 };

static bool is_shared_futex(const Thread *thread) { return !(thread->call.args[1] & FUTEX_PRIVATE_FLAG); }

static void wake_waiter(Thread *waiter) {
  waiter->progress.futex = 0;
  waiter->progress.is_woken = true;
  waiter->state = READY;
}

static bool has_futex_changed(const Thread *waiter) {
  uint32_t value;
  return !READ(waiter, waiter->progress.futex, value) || value != (uint32_t)waiter->call.args[2];
}

void recheck_shared_futexes(void) {
  FOR_EACH_THREAD(waiter) {
    if (waiter->progress.futex != 0 && waiter->progress.is_futex_shared && has_futex_changed(waiter)) wake_waiter(waiter);
  }
}

// Processes can map one page at different addresses. A change through one address then shows at the other.
static bool is_same_word(const Thread *thread, long address, const Thread *waiter) {
  long other = waiter->progress.futex;
  uint32_t value;
  uint32_t seen;
  if ((address ^ other) % PAGE_SIZE != 0) return false;
  if (!READ(thread, address, value) || !READ(waiter, other, seen) || value != seen) return false;
  uint32_t marker = ~value;
  if (!WRITE(thread, address, marker)) return true;
  READ(waiter, other, seen);
  WRITE(thread, address, value);
  return seen == marker;
}

static Thread *choose_waiter(const Thread *thread, long address, uint32_t bits) {
  Thread *chosen = nullptr;
  long count = 0;
  bool is_shared = is_shared_futex(thread);
  FOR_EACH_THREAD(waiter) {
    const CallProgress *wait = &waiter->progress;
    if (wait->futex == 0 || !(wait->futex_bits & bits) || wait->is_futex_shared != is_shared) continue;
    bool is_own = waiter->process == thread->process && wait->futex == address;
    if ((is_own || (is_shared && is_same_word(thread, address, waiter))) && choose(++count) == 0) chosen = waiter;
  }
  return chosen;
}

static long wake_futex(const Thread *thread, long max, uint32_t bits) {
  long count = 0;
  for (; count < max; count++) {
    Thread *waiter = choose_waiter(thread, thread->call.args[0], bits);
    if (!waiter) break;
    wake_waiter(waiter);
  }
  return count;
}

static Outcome park_on_futex(Thread *thread, const long *args, uint32_t bits) {
  int operation = (int)args[1] & FUTEX_CMD_MASK;
  if (args[3] != 0 && !thread->progress.has_waited) {
    long time = read_time(thread, args[3], 1);
    if (time < 0) return finish(thread, time);
    bool is_wall = args[1] & FUTEX_CLOCK_REALTIME || operation == FUTEX_LOCK_PI;
    if (operation == FUTEX_WAIT) set_timeout(thread, time);
    else set_deadline(thread, is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
  }
  // A waiter may have been moved to another futex.
  if (thread->progress.futex == 0) thread->progress.futex = args[0];
  thread->progress.futex_bits = bits;
  thread->progress.is_futex_shared = is_shared_futex(thread);
  return park(thread, (Wait){WAITING, .on_timeout = -ETIMEDOUT});
}

static Outcome wait_on_futex(Thread *thread, const long *args, uint32_t bits) {
  if (thread->progress.is_woken) return finish(thread, 0);
  if (!thread->progress.has_waited) {
    uint32_t value;
    if (!READ(thread, args[0], value)) return finish(thread, -EFAULT);
    if (value != (uint32_t)args[2]) return finish(thread, -EAGAIN);
  }
  return park_on_futex(thread, args, bits);
}

static Outcome requeue_futex(Thread *thread, const long *args, bool compares) {
  uint32_t value;
  if (!READ(thread, args[0], value)) return finish(thread, -EFAULT);
  if (compares && value != (uint32_t)args[5]) return finish(thread, -EAGAIN);
  if ((int)args[2] < 0 || (int)args[3] < 0) return finish(thread, -EINVAL);
  long count = wake_futex(thread, (int)args[2], FUTEX_BITSET_MATCH_ANY);
  for (int moved = 0; moved < (int)args[3]; moved++, count++) {
    Thread *waiter = choose_waiter(thread, args[0], FUTEX_BITSET_MATCH_ANY);
    if (!waiter) break;
    // The second futex may have no address in another process, and futex(2) allows spurious wake-ups.
    if (is_shared_futex(thread) || args[4] == args[0]) wake_waiter(waiter);
    else waiter->progress.futex = args[4];
  }
  return finish(thread, count);
}

// A priority futex holds its owner's ID. Priorities have no effect here, so it is an ordinary lock.
static Outcome use_priority_futex(Thread *thread, const long *args, int operation) {
  uint32_t value;
  if (!READ(thread, args[0], value)) return finish(thread, -EFAULT);
  int owner = (int)(value & FUTEX_TID_MASK);
  if (operation == FUTEX_UNLOCK_PI) {
    if (owner != thread->tid) return finish(thread, -EPERM);
    wake_futex(thread, MAX_THREADS, FUTEX_BITSET_MATCH_ANY);
    value = 0;
    return FINISH_WITH(thread, args[0], value);
  }
  if (owner == thread->tid) return finish(thread, -EDEADLK);
  value |= owner == 0 ? (uint32_t)thread->tid : FUTEX_WAITERS;
  WRITE(thread, args[0], value);
  if (owner == 0) return finish(thread, 0);
  if (operation == FUTEX_TRYLOCK_PI) return finish(thread, -EAGAIN);
  // This wait never fails with EINTR, so signals stay pending until it ends.
  bool may_have_signal = thread->may_have_signal;
  thread->may_have_signal = false;
  Outcome outcome = park_on_futex(thread, args, FUTEX_BITSET_MATCH_ANY);
  thread->may_have_signal = may_have_signal;
  return outcome;
}

Outcome use_futex(Thread *thread, const long *args) {
  int operation = (int)args[1] & FUTEX_CMD_MASK;
  bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  uint32_t bits = has_bits ? args[5] : FUTEX_BITSET_MATCH_ANY;
  if (bits == 0 || args[0] % 4 != 0) return finish(thread, -EINVAL);
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: return wait_on_futex(thread, args, bits);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: return finish(thread, wake_futex(thread, MAX(1, (int)args[2]), bits));
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: return requeue_futex(thread, args, operation == FUTEX_CMP_REQUEUE);
    case FUTEX_LOCK_PI:
    case LOCK_PI_WITH_CLOCK:
    case FUTEX_TRYLOCK_PI:
    case FUTEX_UNLOCK_PI: return use_priority_futex(thread, args, operation);
    default: refuse_variant(thread, operation);
  }
}
