// Finds threads that poll: they test a condition again and again, through a lock or a system call that does not wait.
//
// CPython's state never repeats in such a loop, because it counts how often each bytecode runs. The link therefore counts
// the locks that a thread takes without a stop, and watches its memory. The interpreter's counters wrap around, but a loop
// that does work has a number that keeps rising or falling. A thread without one is polling, and takes naps from then on.
// All of this depends only on counts, so it happens at the same instruction in every run. Locks are counted only where
// bytecodes are not (see slices.c): in an interpreter without a table of handlers.
#include "calls/calls.h"

// A nap lasts this share of the time for which the thread has polled, which bounds how late it notices a change.
enum { NAP_DIVISOR = 16 };
// These count the locks since the last stop. The intervals are multiples of the locks in one turn of any short loop.
enum { SNAPSHOT_AT = 600, COMPARE_AT = 1200, CHECK_INTERVAL = 120, LONGEST_REST = 1800, GIVE_UP_AT = 30000 };
// A prime, so that a thread does not always nap while it holds the same lock.
enum { LOCKS_PER_NAP = 53 };
enum { CALLS_BEFORE_NAPS = 5000, CALLS_PER_NAP = 7 };
enum { MAX_COUNTERS = 4096 };

typedef struct {
  long address;
  int32_t value;
  bool rises;
  int changed_at;
} Counter;

// These describe the running thread, since its last stop.
static int lock_count;
static HeapCopy copy_at_lock;
static Counter counters[MAX_COUNTERS];
static int counter_count;

void restart_lock_count(void) {
  lock_count = 0;
  drop_heap_copy(&copy_at_lock);
}

static bool add_counters(const Thread *thread, long address, uint64_t old_word, uint64_t word) {
  for (int offset = 0; offset < 8 && counter_count < MAX_COUNTERS; offset += 4) {
    int32_t old = (int32_t)(old_word >> 8 * offset);
    int32_t value = (int32_t)(word >> 8 * offset);
    if (value != old) counters[counter_count++] = (Counter){address + offset, value, value > old, lock_count};
  }
  return counter_count < MAX_COUNTERS;
}

// Lists the words that have changed since the snapshot. Returns false if there are too many.
static bool find_counters(const Thread *thread) {
  counter_count = 0;
  return compare_heap(&copy_at_lock, thread, true, add_counters);
}

// Drops the words that have turned around or come to rest.
static void follow_counters(const Thread *thread) {
  int kept = 0;
  for (int i = 0; i < counter_count; i++) {
    Counter counter = counters[i];
    int32_t value;
    if (!READ(thread, counter.address, value)) continue;
    bool has_changed = value != counter.value;
    if (has_changed ? (value > counter.value) != counter.rises : lock_count - counter.changed_at > LONGEST_REST) continue;
    counters[kept++] = (Counter){counter.address, value, counter.rises, has_changed ? lock_count : counter.changed_at};
  }
  counter_count = kept;
}

void hold_for_nap(Thread *thread, long since) {
  thread->busy_calls = 0;
  thread->busy_since = shared->now;
  hold(thread, shared->now + MIN(MAX((shared->now - since) / NAP_DIVISOR, 100 * MICROSECOND), LONGEST_POLL_NAP));
}

static void take_nap(Thread *thread) {
  if (thread->polls_since == 0) thread->polls_since = shared->now;
  hold_for_nap(thread, thread->polls_since);
}

bool count_lock(Thread *thread) {
  lock_count++;
  if (thread->polls_since != 0) {
    if (lock_count < LOCKS_PER_NAP) return true;
    take_nap(thread);
    count_stop(thread, YIELD_EFFORT);
    return true;
  }
  if (lock_count == SNAPSHOT_AT) copy_heap(&copy_at_lock, thread, HEAP_AND_STACKS, LONG_MAX);
  if (lock_count == COMPARE_AT && !find_counters(thread)) lock_count = GIVE_UP_AT;
  if (lock_count >= GIVE_UP_AT) return false;
  if (lock_count < COMPARE_AT || lock_count % CHECK_INTERVAL != 0) return true;
  follow_counters(thread);
  if (counter_count == 0) take_nap(thread);
  return true;
}

static bool is_poll(long call) {
  return call == SYS_poll || call == SYS_ppoll || call == SYS_select || call == SYS_pselect6 || call == SYS_wait4;
}

// Such a call is a poll if it fails with EAGAIN.
static bool takes_input(long call) {
  bool is_accept = call == SYS_accept || call == SYS_accept4;
  return is_accept || call == SYS_read || call == SYS_recvfrom || call == SYS_recvmsg;
}

void note_poll_result(Thread *thread, bool has_result) {
  bool has_found_nothing = has_result && (long)thread->registers.rax == -EAGAIN;
  if (takes_input(thread->call.number) && !has_found_nothing) thread->polls = thread->polls_since = 0;
}

void count_call(Thread *thread, bool has_waited) {
  long call = thread->call.number;
  // A polling thread hands over the interpreter's lock through futexes, and the vDSO yields for it.
  if (call == SYS_futex || call == SYS_sched_yield) return;
  if (!(is_poll(call) || takes_input(call)) || has_waited) thread->polls = thread->polls_since = 0;
  else if (++thread->polls >= CALLS_BEFORE_NAPS && thread->polls % CALLS_PER_NAP == 0) take_nap(thread);
}
