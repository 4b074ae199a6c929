// Preempts a Python thread after a slice of bytecodes without a stop, so that any loop which waits for another thread ends.
//
// A loop that counts while it waits cannot be told from one that works. A slice therefore takes about as much virtual time as
// on a real machine, and costs as much CPU. To save that, the link sometimes examines the loop: it copies the heap, lets the loop
// run, and then follows each changed value for some single bytecodes. If all return to what they were, the loop makes no
// progress. It then gets short slices and long naps, until it runs another opcode or makes a call. A wait that the examination
// misses is only more costly.
#include "threads/threads.h"

#define WORK_SLICE_TIME (5 * MILLISECOND)
// A waiting thread may have gone on to work that has the same opcodes.
#define EXAMINATION_INTERVAL (2 * SECOND)
#define WAKE_DELAY (100 * MICROSECOND)
// Primes, so that a thread is not always preempted while it holds the same lock.
enum { WORK_SLICE = 500009, WAIT_SLICE = 1009, EXAMINED_BYTECODES = 50021 };
enum { MAX_FOLLOWED_BYTECODES = 1000, MAX_CHANGES = 512, MAX_SLICES_UNEXAMINED = 128 };

// These describe the running thread, since its last stop.
static enum { IN_SLICE, AWAITING_CHANGES, FOLLOWING_CHANGES } slice_phase;
static struct {
  long address;
  uint16_t old;
} heap_changes[MAX_CHANGES];
static HeapCopy examined_copy;
static int heap_change_count;
static int followed_bytecodes;
static long cpu_time_before_slice;

static void allow_bytecodes(int count) {
  shared->bytecodes_left = count - 1;
  memset(shared->has_run_opcode, 0, sizeof shared->has_run_opcode);
}

void begin_slice(Thread *thread) {
  install_bytecode_counter(thread);
  drop_heap_copy(&examined_copy);
  bool is_counted = thread->process->image.counts_bytecodes;
  // A snapshot does not include their budgets.
  shared->allows_steep_streaks = is_counted && startup_phase == STARTED;
  if (!is_counted) return;
  slice_phase = IN_SLICE;
  thread->loop.is_napping = false;
  if (thread->loop.work_slices > 0) cpu_time_before_slice = read_cpu_time(thread->process->pid);
  allow_bytecodes(thread->loop.waits_since != 0 ? WAIT_SLICE : WORK_SLICE);
}

// This depends on real time, but changes no run that it lets pass. It comes just before the simulator's limit for a step, whose
// refusal cannot name the line.
static void limit_work(Thread *thread) {
  thread->loop.cpu_time += read_cpu_time(thread->process->pid) - cpu_time_before_slice;
  if (thread->loop.cpu_time < settings.max_cpu_time / 10 * 9) return;
  refuse("hang", "computed for %g s%s", (double)settings.max_cpu_time / SECOND, describe_python_line(thread));
}

static void continue_work(Thread *thread) {
  thread->loop.waits_since = 0;
  if (thread->loop.work_slices++ > 0) limit_work(thread);
  // The only thread of a machine waits for no other, so its work takes no time, as in other languages.
  if (threads->next) {
    hold(thread, shared->now + WORK_SLICE_TIME);
    count_stop(thread, WORK_SLICE_EFFORT);
  } else {
    begin_slice(thread);
  }
}

static void continue_wait(Thread *thread) {
  PythonLoop *loop = &thread->loop;
  loop->work_slices = loop->cpu_time = 0;
  loop->is_napping = true;
  if (loop->waits_since == 0) loop->waits_since = shared->now;
  hold_for_nap(thread, loop->waits_since);
  count_stop(thread, YIELD_EFFORT);
}

// From 3.11 on, an instruction of two bytes may be followed by a count of its runs. The numbers of objects follow zeros instead.
bool is_inline_counter(const Thread *thread, long address, const bool has_opcode[OPCODE_COUNT]) {
  uint8_t opcode;
  return READ(thread, address - 2, opcode) && opcode != 0 && has_opcode[opcode];
}

static bool add_heap_change(const Thread *thread, long address, uint64_t old, uint64_t value) {
  for (int offset = 0; offset < 8; offset += 2) {
    uint16_t half = old >> 8 * offset;
    if (half == (uint16_t)(value >> 8 * offset) || is_inline_counter(thread, address + offset, shared->has_run_opcode)) continue;
    if (heap_change_count == MAX_CHANGES) return false;
    heap_changes[heap_change_count++] = (typeof(*heap_changes)){address + offset, half};
  }
  return true;
}

static void begin_examination(Thread *thread) {
  slice_phase = AWAITING_CHANGES;
  heap_change_count = followed_bytecodes = 0;
  // With a fixed length, an inner loop of just that length would always seem to stand still.
  allow_bytecodes(EXAMINED_BYTECODES + (int)choose(EXAMINED_BYTECODES));
  if (!copy_heap(&examined_copy, thread, HEAP, LONG_MAX)) continue_work(thread);
}

static void follow_heap_changes(Thread *thread) {
  slice_phase = FOLLOWING_CHANGES;
  shared->bytecodes_left = 0;
  for (int i = heap_change_count - 1; i >= 0; i--) {
    uint16_t value;
    if (READ(thread, heap_changes[i].address, value) && value == heap_changes[i].old)
      heap_changes[i] = heap_changes[--heap_change_count];
  }
  if (heap_change_count == 0) {
    memcpy(thread->loop.has_opcode, shared->has_run_opcode, sizeof shared->has_run_opcode);
    thread->loop.examined_at = shared->now;
    continue_wait(thread);
  } else if (++followed_bytecodes == MAX_FOLLOWED_BYTECODES) {
    continue_work(thread);
  }
}

static bool has_left_loop(const PythonLoop *loop) {
  for (int opcode = 0; opcode < OPCODE_COUNT; opcode++)
    if (shared->has_run_opcode[opcode] && !loop->has_opcode[opcode]) return true;
  return false;
}

static bool is_examination_due(const PythonLoop *loop) {
  if (is_going_in_circles()) return false;
  if (loop->waits_since != 0) return shared->now - loop->examined_at > EXAMINATION_INTERVAL;
  return loop->work_slices % MAX_SLICES_UNEXAMINED == 0 || loop->work_slices == 4 || loop->work_slices == 32;
}

void end_slice(Thread *thread) {
  PythonLoop *loop = &thread->loop;
  if (startup_phase != STARTED) {
    startup_phase = ENDING;
    note_startup_end("threads", "");
    yield_thread(thread);
  } else if (slice_phase != IN_SLICE) {
    if (slice_phase == FOLLOWING_CHANGES || compare_heap(&examined_copy, thread, true, add_heap_change))
      follow_heap_changes(thread);
    else continue_work(thread);
  } else if (loop->waits_since != 0 && has_left_loop(loop)) {
    loop->waits_since = 0;
    begin_slice(thread);
  } else if (is_examination_due(loop)) {
    begin_examination(thread);
  } else if (loop->waits_since != 0) {
    continue_wait(thread);
  } else {
    continue_work(thread);
  }
}

void note_call_for_loops(Thread *thread) {
  PythonLoop *loop = &thread->loop;
  // Threads hand over the interpreter's lock through futexes.
  if (thread->call.number != SYS_futex) loop->waits_since = loop->work_slices = loop->cpu_time = 0;
  if (loop->waits_since != 0 || !thread->process->image.counts_bytecodes) return;
  // This thread may need that lock from a napping one, or may have ended its wait.
  FOR_EACH_THREAD(other) {
    if (other->loop.is_napping && other->process == thread->process)
      other->wake_at = MIN(other->wake_at, shared->now + WAKE_DELAY);
  }
}
