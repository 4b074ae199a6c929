// Finds threads that wait for another thread in a loop without a system call.
//
// A real timer interrupts a thread that has computed for a while, and the link single-steps it. If its state repeats, it
// would loop forever. It is then left at the least state of the cycle, which does not depend on when the timer fired. If
// not, it goes on, and the interruption leaves no trace. A loop that counts its turns never repeats. It hangs, unless it
// reads a clock or has a `pause` instruction. See also polls.c, and slices.c for Python.
#include <sys/time.h>

#include "calls/calls.h"

#define WATCH_INTERVAL (10 * MILLISECOND)
enum { TICKS_PER_MEMORY_CHECK = 10 };
// A probe takes over 20 ms, and most programs never spin. So a machine that has not spun yet may compute this long.
#define FIRST_PATIENCE (100 * MILLISECOND)
enum { USUAL_CYCLE = 600, LONGEST_CYCLE = 6000, PUSHF_OPCODE = 0x9c, POPF_OPCODE = 0x9d, RESUME_FLAG = 0x10000 };
// A counter in memory shows only in the parity flag, whose pattern can repeat twice but no more.
enum { CYCLES_TO_CONFIRM = 4 };

static Thread *volatile computing;
// The CPU time after which `computing` is interrupted.
static volatile long patience;

static long change_count = 1;

void note_change(void) { change_count++; }

long read_cpu_time(int pid) {
  clockid_t clock;
  struct timespec time = {0};
  if (clock_getcpuclockid(pid, &clock) == 0) syscall(SYS_clock_gettime, clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static void check_computing_thread(void) {
  static long watched_stop;
  static long cpu_time_at_start;
  const Thread *thread = computing;
  if (!thread) return;
  long cpu_time = read_cpu_time(thread->process->pid);
  long message;
  if (watched_stop != stop_count) {
    watched_stop = stop_count;
    cpu_time_at_start = cpu_time;
  } else if (cpu_time - cpu_time_at_start > patience && ptrace(PTRACE_GETEVENTMSG, thread->tid, 0, &message) < 0) {
    // A thread that has stopped by now is left alone, because the interruption would hit its next call.
    ptrace(PTRACE_INTERRUPT, thread->tid, 0, 0);
  }
}

static void watch_program(int signal) {
  static long ticks;
  int saved_errno = errno;
  if (is_awaiting_stop && ++ticks % TICKS_PER_MEMORY_CHECK == 0) check_memory_use();
  check_computing_thread();
  errno = saved_errno;
}

void start_spin_watch(void) {
  struct sigaction action = {.sa_handler = watch_program, .sa_flags = SA_RESTART};
  sigaddset(&action.sa_mask, SIGALRM);
  sigaction(SIGALRM, &action, nullptr);
  sigprocmask(SIG_UNBLOCK, &action.sa_mask, nullptr);
  struct timeval interval = {0, WATCH_INTERVAL / MICROSECOND};
  setitimer(ITIMER_REAL, &(struct itimerval){interval, interval}, nullptr);
}

bool count_turns(Thread *thread, int count) {
  shared->readings_left -= count;
  if (shared->readings_left >= 0) return false;
  yield_thread(thread);
  return true;
}

typedef struct {
  uint64_t address, hash;
} LoopState;

static LoopState read_loop_state(Thread *thread) {
  load_registers(thread);
  Registers registers = thread->registers;
  registers.eflags &= ~RESUME_FLAG;
  struct user_fpregs_struct floats = {0};
  ptrace(PTRACE_GETFPREGS, thread->tid, 0, &floats);
  char stack[256] = {0};
  READ(thread, registers.rsp - sizeof stack / 2, stack);
  uint64_t hash = hash_bytes(0, &registers, sizeof registers);
  hash = hash_bytes(hash, floats.st_space, sizeof floats.st_space);
  hash = hash_bytes(hash, floats.xmm_space, sizeof floats.xmm_space);
  if (thread->process->image.counts_bytecodes) hash = hash_bytes(hash, &shared->bytecodes_left, sizeof shared->bytecodes_left);
  return (LoopState){registers.rip, hash_bytes(hash, stack, sizeof stack)};
}

typedef enum { STEPPED, SPINS, COMPUTES, HAS_STOPPED } Probe;

static Probe step_once(Thread *thread, LoopState *state) {
  // After `pushf` or `popf`, the flag with which ptrace steps would stay set.
  uint8_t opcode;
  if (!READ(thread, thread->registers.rip, opcode) || opcode == PUSHF_OPCODE || opcode == POPF_OPCODE) return COMPUTES;
  resume(thread, PTRACE_SINGLESTEP);
  siginfo_t info;
  if (thread->state == DEAD || !IS_SIGNAL_STOP(thread->status, SIGTRAP)) return HAS_STOPPED;
  ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info);
  if (info.si_code != TRAP_TRACE && info.si_code != TRAP_BRKPT) return HAS_STOPPED;
  *state = read_loop_state(thread);
  return STEPPED;
}

static int find_least_state(const LoopState *cycle, int length) {
  int least = 0;
  for (int i = 1; i < length; i++) {
    bool is_same_address = cycle[i].address == cycle[least].address;
    if (is_same_address ? cycle[i].hash < cycle[least].hash : cycle[i].address < cycle[least].address) least = i;
  }
  return least;
}

static Probe probe_for_cycle(Thread *thread, int max_length) {
  LoopState cycle[LONGEST_CYCLE];
  load_registers(thread);
  int length = 0;
  for (;; length++) {
    if (length == max_length) return COMPUTES;
    Probe result = step_once(thread, &cycle[length]);
    if (result != STEPPED) return result;
    if (length > 0 && cycle[length].hash == cycle[0].hash) break;
  }
  int steps = CYCLES_TO_CONFIRM * length + find_least_state(cycle, length);
  for (int i = 1; i <= steps; i++) {
    LoopState state;
    Probe result = step_once(thread, &state);
    if (result != STEPPED) return result;
    if (state.hash != cycle[i % length].hash) return COMPUTES;
  }
  return SPINS;
}

static bool is_interrupted(const Thread *thread) {
  return thread->state != DEAD && thread->status >> 8 == (PTRACE_EVENT_STOP << 8 | SIGTRAP);
}

// An interruption would restart these calls, and they stop again before the program's code runs.
static bool is_creating_child(const Thread *thread) {
  long call = thread->call.number;
  return EVENT_OF(thread->status) == PTRACE_EVENT_SECCOMP && !thread->progress.is_at_exit &&
         (call == SYS_clone || call == SYS_fork || call == SYS_vfork);
}

bool run_to_stop(Thread *thread) {
  // Stepping through the cycle would only confirm it.
  if (thread->was_spinning && thread->spun_at == change_count && !is_signaled(thread, 0)) return false;
  Probe result = thread->was_spinning ? probe_for_cycle(thread, LONGEST_CYCLE) : COMPUTES;
  if (result != SPINS) note_change();
  static bool has_spun;
  for (patience = has_spun ? WATCH_INTERVAL / 2 : FIRST_PATIENCE; result == COMPUTES || is_interrupted(thread); patience *= 4) {
    computing = is_creating_child(thread) ? nullptr : thread;
    resume(thread, PTRACE_CONT);
    computing = nullptr;
    // Stepping is slow, so only a thread that has computed for long is searched for a long cycle.
    bool is_long = patience > SECOND / 4;
    result = is_interrupted(thread) ? probe_for_cycle(thread, is_long ? LONGEST_CYCLE : USUAL_CYCLE) : HAS_STOPPED;
    if (result == COMPUTES && is_long) report_stack(thread, 0);
  }
  has_spun |= result == SPINS;
  thread->was_spinning = result == SPINS;
  thread->spun_at = change_count;
  return result != SPINS;
}
