// Chooses the thread that runs. Threads change only at stops, which come at the same instructions in every run.
#include "calls/calls.h"

// The virtual time that a system call takes.
#define CALL_TIME MICROSECOND
enum { READINGS_BEFORE_YIELD = 500, READINGS_IN_CIRCLES = 53, MAX_YIELD_DOUBLINGS = 10 };

long allowed_readings;

// One stop in this many ends a thread's turn.
static long switch_odds;
static int urgent_tid;
// Whether the program's own code has run since threads last retried their calls.
static bool has_run_code;
// Most turns only sleep or pass on a futex, after which the descriptors need not be polled.
static bool needs_poll;

void start_scheduler(void) { switch_odds = 2L << choose(5); }

void hold(Thread *thread, long until) {
  thread->state = HELD;
  thread->wake_at = until;
}

void yield_thread(Thread *thread) {
  hold(thread, shared->now + (MICROSECOND << MIN(thread->yields / 2, MAX_YIELD_DOUBLINGS)));
  thread->yields++;
  thread->busy_since = shared->now;
  // A call has been counted already.
  if (!thread->progress.is_open) count_stop(thread, YIELD_EFFORT);
}

void run_next(Thread *thread) { urgent_tid = thread->tid; }

void recheck_waiting_threads(void) {
  needs_poll = true;
  FOR_EACH_THREAD(thread) {
    if (thread->state == RETRYING && has_run_code) thread->state = READY;
  }
  has_run_code = false;
}

static void enter_call(Thread *thread) {
  thread->call = read_call(&thread->registers);
  count_call(thread, thread->progress.has_waited);
  note_call_for_loops(thread);
  note_call_for_cores(thread);
  thread->progress = (CallProgress){.is_open = true, .deadline = NEVER};
  if (thread->call.number != SYS_sched_yield) thread->yields = 0;
  shorten_naps(thread);
  count_stop(thread, shared->readings_left < 0 ? YIELD_EFFORT : CALL_EFFORT);
  if (startup_phase == STARTING) check_startup_call(thread);
  else if (thread->state == READY) stall_at_call(thread);
}

// Emulates a replaced instruction, or an `rdtsc` in generated code, which faults.
static bool handle_instruction(Thread *thread) {
  if (IS_SIGNAL_STOP(thread->status, SIGTRAP) && is_at_bytecode_trap(thread)) {
    end_slice(thread);
    return true;
  }
  if (IS_SIGNAL_STOP(thread->status, SIGTRAP)) return handle_breakpoint(thread);
  uint8_t code[3];
  if (!IS_SIGNAL_STOP(thread->status, SIGSEGV) || !READ(thread, thread->registers.rip, code)) return false;
  if (!emulate_rdtsc(thread, code)) return false;
  store_registers(thread);
  return true;
}

static void handle_stop(Thread *thread) {
  shared->now += CALL_TIME;
  if (call_trace) trace_stop(thread);
  switch (EVENT_OF(thread->status)) {
    case PTRACE_EVENT_SECCOMP: enter_call(thread); break;
    case PTRACE_EVENT_EXEC: prepare_image(thread); break;
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK: adopt_child(thread); break;
    case PTRACE_EVENT_STOP: refuse("stop-signal", "%d", WSTOPSIG(thread->status));
    default: deliver_signal(thread);
  }
}

// A breakpoint that does not stall leaves no trace, so a run is the same with only the breakpoints that did stall.
static void run_code(Thread *thread) {
  has_run_code = true;
  shared->readings_left = allowed_readings = is_going_in_circles() ? READINGS_IN_CIRCLES : READINGS_BEFORE_YIELD;
  note_code_for_cores(thread);
  restart_lock_count();
  begin_slice(thread);
  while (thread->state == READY) {
    if (!run_to_stop(thread)) yield_thread(thread);
    if (thread->state != READY) return;
    load_registers(thread);
    if (handle_instruction(thread)) continue;
    handle_stop(thread);
    return;
  }
}

static bool keeps_turn(const Thread *thread) {
  return thread->state == READY && urgent_tid == 0 && startup_phase != ENDING && choose(switch_odds) != 0;
}

static bool is_pure_wait(long call) {
  return call == SYS_futex || call == SYS_nanosleep || call == SYS_epoll_wait || call == SYS_epoll_pwait;
}

static Outcome serve_open_call(Thread *thread) {
  long previous_frame_at = last_frame_at;
  Outcome outcome = serve_call(thread);
  if (last_frame_at != previous_frame_at) note_disturbance();
  if (thread->state == DEAD) return outcome;
  note_poll_result(thread, outcome == DONE);
  count_busy_call(thread);
  if (call_trace && outcome != PARKED) trace_result(thread);
  return outcome;
}

static void take_turn(Thread *thread) {
  do {
    needs_poll |= !is_pure_wait(thread->call.number);
    if (thread->progress.is_open) note_change();
    // A call that was found not to block must run before anything else does.
    if (thread->progress.is_open && serve_open_call(thread) != RUN && !keeps_turn(thread)) return;
    run_code(thread);
    restore_poll_sites(thread);
  } while (keeps_turn(thread));
}

static Thread *choose_thread(void) {
  Thread *urgent = urgent_tid == 0 ? nullptr : find_thread(urgent_tid);
  urgent_tid = 0;
  if (urgent && urgent->state == READY) return urgent;
  if (needs_poll) wake_polling_threads();
  needs_poll = false;
  Thread *chosen = nullptr;
  long ready_count = 0;
  FOR_EACH_THREAD(thread) {
    if (is_resting(thread) || thread->cycle.dozes) continue;
    if (thread->wake_at <= shared->now) thread->state = READY;
    if (thread->state == READY && choose(++ready_count) == 0) chosen = thread;
  }
  return chosen;
}

bool run_some_thread(void) {
  end_expired_doze();
  Thread *thread = choose_thread();
  if (!thread) return false;
  note_turn(thread);
  long busy_since = shared->now - take_busy_time(thread);
  take_turn(thread);
  charge_cpu_time(thread, shared->now - busy_since);
  begin_rest(thread);
  release_unfinished_lines();
  consider_dozing();
  free_dead_threads();
  return true;
}
