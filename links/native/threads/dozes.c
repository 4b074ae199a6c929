// Lets a machine doze while its threads only go round in circles, so that waiting in a loop costs about as much as sleeping.
//
// The naps of polls.c and slices.c and the yields of spins.c concern one thread, and must be short, because another may end its
// wait at any time. They also miss a thread that keeps asking another process the same question. So the link watches a machine
// that has not rested for a while, in rounds. A round ends when each thread has repeated some earlier stops or is blocked. It is
// quiet if memory shows no progress either (see progress.c). After some quiet rounds, the threads that took part are left out for
// a share of the time for which they have waited, and then get another round.
//
// Only time or a disturbance can end such a wait: input, a timeout, or a stop that is new. A disturbance ends a doze at once. All
// of this depends only on counts and on the program's memory, and changes nothing in a run until the first doze.
#include <sys/ioctl.h>

#include "files/files.h"

#define LONGEST_DOZE SECOND
#define SHORTEST_DOZE MILLISECOND
enum { DOZE_DIVISOR = 16, TIMEOUT_DIVISOR = 8, RECOVERY_DIVISOR = 3 };
// A CPython thread asks for the interpreter's lock again after this time.
#define SWITCH_INTERVAL (5 * MILLISECOND)
// A watch that has saved less than this was not worth its cost.
#define USEFUL_DOZING (100 * MILLISECOND)
// These count effort, of which a system call is one unit. The patience is the effort before a watch begins.
enum { SHORTEST_ROUND = 16, EFFORT_OF_EACH_THREAD = 8, LEAST_PATIENCE = 256, MOST_PATIENCE = 1 << 18, LONGEST_SEARCH = 1 << 14 };
enum { LARGE_SAMPLE = 32 << 20, EFFORT_OF_LARGE_SAMPLE = 1024 };
enum { QUIET_ROUNDS = 3, MAX_GAP = 2048, DOZES_PER_THOROUGH_ROUND = 128 };
enum { MAX_STOPS = 256, REMEMBERED_ROUNDS = 32, ROUNDS_TO_REPEAT = 8, LONG_AGO = -2 * REMEMBERED_ROUNDS, HASHED_BYTES = 4096 };

typedef struct {
  uint64_t signature;
  long round, repeated_in;  // The last rounds in which it was seen, and seen twice.
} SeenStop;

static long patience_for_watch = LEAST_PATIENCE;
// Since the machine last rested or dozed.
static long busy_effort;
static long doze_end;

static struct {
  bool is_on;
  SeenStop stops[MAX_STOPS];
  long round, round_effort, stops_in_round;                                    // The last counts those that differ.
  bool reads_clock, only_spins, has_spun, is_disturbed, needs_thorough_round;  // These describe the round too.
  bool is_verified;  // Whether a thorough round has found no progress in this wait.
  int quiet_rounds, undisturbed_rounds;
  long gap, longest_gap;  // The effort since a count has changed, and the most between two changes.
  int new_stops;          // Since the last doze.
  long waits_since, disturbed_at, doze_count, dozed_time;
} cycle_watch;

static void begin_round(void) {
  cycle_watch.round++;
  cycle_watch.round_effort = cycle_watch.stops_in_round = 0;
  cycle_watch.reads_clock = cycle_watch.has_spun = false;
  cycle_watch.only_spins = true;
  FOR_EACH_THREAD(thread) {
    thread->cycle.effort = 0;
  }
}

static void stop_cycle_watch(void) {
  busy_effort = 0;
  if (!cycle_watch.is_on) return;
  long longer = MIN(2 * patience_for_watch + measure_samples() / LARGE_SAMPLE * EFFORT_OF_LARGE_SAMPLE, MOST_PATIENCE);
  patience_for_watch = cycle_watch.dozed_time >= USEFUL_DOZING ? LEAST_PATIENCE : longer;
  forget_samples();
  memset(&cycle_watch, 0, sizeof cycle_watch);
  FOR_EACH_THREAD(thread) {
    thread->cycle = (Cycle){.stopped_at = thread->cycle.stopped_at};
  }
}

static void end_doze(void) {
  doze_end = 0;
  FOR_EACH_THREAD(thread) {
    thread->cycle.dozes = false;
  }
}

void note_disturbance(void) {
  if (!cycle_watch.is_on) return;
  end_doze();
  begin_round();
  cycle_watch.is_disturbed = true;
  cycle_watch.quiet_rounds = cycle_watch.undisturbed_rounds = 0;
  cycle_watch.disturbed_at = shared->now;
}

static bool is_transfer(const Thread *thread, Handler *handler) {
  long call = thread->call.number;
  // Decoding the last could refuse the program.
  return thread->progress.is_open && call >= 0 && call < CALL_COUNT && call_table[call].handler == handler &&
         call != SYS_pwritev2;
}

// Identifies a step of a loop: the call and what it writes, or else the opcodes that have run.
static uint64_t hash_stop(Thread *thread) {
  long call = thread->progress.is_open ? thread->call.number : SYS_sched_yield;
  bool writes = is_transfer(thread, write_descriptor);
  long place = thread->progress.is_open ? (long)(thread->registers.rip ^ thread->registers.rsp << 16) : 0;
  long facts[] = {thread->tid, call, place, writes || is_transfer(thread, read_descriptor) ? thread->call.args[0] : 0};
  uint64_t hash = hash_bytes(0, facts, sizeof facts);
  if (call == SYS_sched_yield && thread->process->image.counts_bytecodes)
    return hash_bytes(thread->tid, shared->has_run_opcode, sizeof shared->has_run_opcode);
  Transfer transfer;
  if (!writes || !decode_transfer(thread, &transfer)) return hash;
  long size = MIN(transfer.size, HASHED_BYTES);
  return gather_bytes(thread, &transfer, size) ? hash_bytes(hash, transfer_buffer(), size) : hash;
}

// Equal calls make progress in the kernel if they move through a file, or fill or drain a buffer.
static void sample_descriptor(const Thread *thread) {
  SCOPED_FD fd = borrow_descriptor(thread, thread->call.args[0]);
  int unread = 0;
  ioctl(fd, FIONREAD, &unread);
  include_descriptor(thread, thread->call.args[0], unread, lseek(fd, 0, SEEK_CUR));
}

static void note_new_stop(Thread *thread) {
  cycle_watch.new_stops++;
  note_disturbance();
  // Any thread may have begun work in memory that only a thorough round reads.
  cycle_watch.is_verified = false;
  if (!thread->cycle.has_dozed) return;
  // The thread has left its loop, perhaps for work that counts through the same numbers as earlier work did.
  thread->cycle.has_dozed = false;
  cycle_watch.waits_since = shared->now;
  cycle_watch.gap = cycle_watch.longest_gap = 0;
  cycle_watch.needs_thorough_round = true;
  forget_values();
}

static void remember_stop(Thread *thread) {
  uint64_t signature = hash_stop(thread);
  // Without a match, the stop takes the place of the one that was seen longest ago.
  SeenStop *stop = cycle_watch.stops;
  for (SeenStop *other = stop; other < cycle_watch.stops + MAX_STOPS && stop->signature != signature; other++)
    if (other->signature == signature || other->round < stop->round) stop = other;
  if (stop->signature != signature) *stop = (SeenStop){signature, LONG_AGO, LONG_AGO};
  long round = cycle_watch.round;
  if (stop->round == round) stop->repeated_in = round;
  // A loop that asks for something does so in each turn. A rarer write, such as a heartbeat, must not be delayed more and more.
  bool is_rare_write = is_transfer(thread, write_descriptor) && round - stop->repeated_in > ROUNDS_TO_REPEAT;
  if (is_rare_write || round - stop->round > REMEMBERED_ROUNDS) {
    note_new_stop(thread);
    stop->repeated_in = round;
  }
  cycle_watch.stops_in_round += stop->round != cycle_watch.round;
  stop->round = cycle_watch.round;
}

static void watch_stop(Thread *thread, int effort) {
  // Threads contend for a lock only now and then.
  bool is_futex = thread->progress.is_open && thread->call.number == SYS_futex;
  if (!is_futex) remember_stop(thread);
  cycle_watch.has_spun |= thread->was_spinning;
  cycle_watch.only_spins &= is_futex || thread->was_spinning;
  if (is_transfer(thread, read_descriptor) || is_transfer(thread, write_descriptor)) sample_descriptor(thread);
  cycle_watch.round_effort += effort;
  cycle_watch.reads_clock |= shared->readings_left < allowed_readings;
  // A thread that only asks for the interpreter's lock has not had its turn.
  if (!thread->process->image.counts_bytecodes || memchr(shared->has_run_opcode, true, OPCODE_COUNT))
    thread->cycle.effort += effort;
  if (thread->cycle.effort >= EFFORT_OF_EACH_THREAD) thread->cycle.last_round = cycle_watch.round;
  include_in_sample(thread);
}

void count_stop(Thread *thread, int effort) {
  if (call_trace && !thread->progress.is_open) trace_preemption(thread);
  if (startup_phase != STARTED) return;
  thread->cycle.stopped_at = shared->now;
  busy_effort += effort;
  if (!cycle_watch.is_on && busy_effort >= patience_for_watch) {
    cycle_watch.is_on = true;
    cycle_watch.waits_since = shared->now;
    busy_effort = 0;
  }
  if (cycle_watch.is_on) watch_stop(thread, effort);
}

static bool awaits_interpreter(const Thread *thread) {
  bool is_brief = thread->progress.deadline <= thread->cycle.stopped_at + SWITCH_INTERVAL;
  return thread->progress.is_open && thread->call.number == SYS_futex && is_brief && thread->process->image.counts_bytecodes;
}

static bool has_timeout(const Thread *thread) {
  const CallProgress *call = &thread->progress;
  return call->is_open && call->has_waited && call->deadline != NEVER && !awaits_interpreter(thread);
}

void note_turn(const Thread *thread) {
  if (doze_end != 0 || (has_timeout(thread) && thread->progress.deadline <= shared->now)) note_disturbance();
}

// A long stall or a sync blocks a thread too.
static bool is_blocked(const Thread *thread) {
  if (thread->state == HELD) return thread->wake_at > shared->now + LONGEST_POLL_NAP;
  return is_resting(thread) || (thread->state != READY && !awaits_interpreter(thread));
}

static bool is_round_over(void) {
  // With a fixed length, an inner loop of just that length would always seem to stand still.
  long length = SHORTEST_ROUND + (long)(hash_bytes(0, &cycle_watch.round, sizeof cycle_watch.round) % SHORTEST_ROUND);
  if (cycle_watch.round_effort < MAX(length, 2 * cycle_watch.stops_in_round)) return false;
  FOR_EACH_THREAD(thread) {
    if (thread->cycle.effort < EFFORT_OF_EACH_THREAD && !is_blocked(thread)) return false;
  }
  return true;
}

static void begin_doze(void) {
  long waited = shared->now - cycle_watch.waits_since;
  // A loop that reads the clock may wait for a time, which it then misses by up to one doze. It may do so for each tick of a
  // timer, although that looks like one long wait.
  long length = MIN(MAX(waited / DOZE_DIVISOR, SHORTEST_DOZE), cycle_watch.reads_clock ? LONGEST_POLL_NAP : LONGEST_DOZE);
  // Such a round is costly, and leaves no doubt.
  if (cycle_watch.only_spins && cycle_watch.has_spun && !cycle_watch.reads_clock) length = MAX(length, waited);
  // A disturbance may have begun another wait in the same loop, or work that no round has shown yet.
  length = MIN(length, MAX((shared->now - cycle_watch.disturbed_at) / RECOVERY_DIVISOR, LONGEST_POLL_NAP));
  FOR_EACH_THREAD(thread) {
    // A server may seem blocked although a request has reached it.
    if (thread->cycle.last_round <= cycle_watch.round - cycle_watch.quiet_rounds) continue;
    thread->cycle.dozes = thread->cycle.has_dozed = true;
    // An endless loop that counts may get short dozes, and must still be refused.
    if (cycle_watch.is_verified) thread->busy_calls = 0;
    // The reply for which it waits must still come in time.
    if (has_timeout(thread)) length = MIN(length, (thread->progress.deadline - shared->now) / TIMEOUT_DIVISOR);
  }
  doze_end = shared->now + MAX(length, 1);
  cycle_watch.dozed_time += length;
  cycle_watch.new_stops = 0;
  cycle_watch.needs_thorough_round = ++cycle_watch.doze_count % DOZES_PER_THOROUGH_ROUND == 0;
  busy_effort = 0;
}

// Even a loop that waits leaves a new value in freed memory now and then, and need not begin with short dozes again. But the
// count of an outer loop also changes only now and then, so a doze must wait for longer than that has taken.
static void note_progress(Progress progress) {
  cycle_watch.waits_since += (shared->now - cycle_watch.waits_since) / 2;
  if (progress != NEW_COUNT) return;
  cycle_watch.longest_gap = MIN(MAX(cycle_watch.longest_gap, cycle_watch.gap), MAX_GAP);
  cycle_watch.gap = 0;
}

// Reading all memory is slow, so most rounds look only at the pages that have changed before. Returns false to end the watch.
static bool judge_round(void) {
  cycle_watch.gap += cycle_watch.round_effort;
  cycle_watch.quiet_rounds++;
  bool lets_dozes_grow = is_going_in_circles() && shared->now - cycle_watch.waits_since > DOZE_DIVISOR * SHORTEST_DOZE;
  bool is_thorough = cycle_watch.needs_thorough_round || (lets_dozes_grow && !cycle_watch.is_verified);
  // Copying a process is slow too, and ordinary work repeats a few calls quite often.
  Progress progress = look_for_progress(is_thorough, ++cycle_watch.undisturbed_rounds > QUIET_ROUNDS);
  cycle_watch.is_verified |= lets_dozes_grow && progress == NO_PROGRESS;
  cycle_watch.needs_thorough_round = progress == NOT_COMPARED;
  if (progress != NO_PROGRESS || cycle_watch.is_disturbed) cycle_watch.quiet_rounds = 0;
  // What has changed in the round after a disturbance is the work of that.
  if (progress != NO_PROGRESS && !cycle_watch.is_disturbed) note_progress(progress);
  cycle_watch.is_disturbed = false;
  if (is_going_in_circles()) begin_doze();
  begin_round();
  return progress != TOO_MUCH;
}

void consider_dozing(void) {
  if (!cycle_watch.is_on) return;
  bool is_hopeless = cycle_watch.new_stops > MAX_STOPS || busy_effort > LONGEST_SEARCH;
  if (is_hopeless || (is_round_over() && !judge_round())) stop_cycle_watch();
}

void end_expired_doze(void) {
  if (doze_end != 0 && shared->now >= doze_end) end_doze();
}

bool is_going_in_circles(void) {
  return cycle_watch.quiet_rounds >= QUIET_ROUNDS && cycle_watch.gap > 2 * cycle_watch.longest_gap;
}

long find_doze_end(void) { return doze_end == 0 ? NEVER : doze_end; }

void note_idle_machine(void) {
  if (doze_end != 0) return;
  FOR_EACH_THREAD(thread) {
    if (thread->state == HELD) return;
  }
  stop_cycle_watch();
}
