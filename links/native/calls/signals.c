// The kernel queues and delivers signals. The link only wakes the parked threads that a signal may concern.
#include "calls/calls.h"

#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))
#define CRASH_SIGNALS (SIGNAL_BIT(SIGSEGV) | SIGNAL_BIT(SIGBUS) | SIGNAL_BIT(SIGILL) | SIGNAL_BIT(SIGFPE) | SIGNAL_BIT(SIGABRT))

typedef struct {
  uint64_t pending, blocked, caught, ignored;
} Signals;

static uint64_t parse_signal_set(const char *text, const char *label) {
  const char *field = strstr(text, label);
  return field ? strtoul(field + strlen(label), nullptr, 16) : 0;
}

static Signals read_signals(Thread *thread) {
  if (!thread->may_have_signal) return (Signals){0};
  char text[8192];
  SCOPED_FD status = open_proc_file(thread, "status", O_RDONLY);
  text[MUST(read(status, text, sizeof text - 1))] = '\0';
  Signals signals = {
      .pending = parse_signal_set(text, "\nSigPnd:") | parse_signal_set(text, "\nShdPnd:"),
      .blocked = parse_signal_set(text, "\nSigBlk:"),
      .caught = parse_signal_set(text, "\nSigCgt:"),
      // The kernel queues even these for a traced thread.
      .ignored = parse_signal_set(text, "\nSigIgn:") | (IGNORED_BY_DEFAULT & ~parse_signal_set(text, "\nSigCgt:")),
  };
  thread->may_have_signal = signals.pending != 0;
  return signals;
}

uint64_t swap_signal_mask(const Thread *thread, uint64_t mask) {
  uint64_t previous = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof previous, &previous);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  return previous;
}

bool is_signaled(Thread *thread, long mask) {
  Signals signals = read_signals(thread);
  if (signals.pending != 0) READ(thread, mask, signals.blocked);
  return signals.pending & ~signals.ignored & ~signals.blocked;
}

bool has_signalfd_input(Thread *thread) {
  uint64_t watched = thread->process->image.signalfd_signals;
  return watched != 0 && read_signals(thread).pending & watched;
}

bool is_ready_signalfd(Thread *thread, int fd) {
  if (fd < 0 || !has_signalfd_input(thread)) return false;
  char text[256];
  snprintf(text, sizeof text, "/proc/self/fdinfo/%d", fd);
  SCOPED_FD info = MUST(open(text, O_RDONLY));
  text[MUST(read(info, text, sizeof text - 1))] = '\0';
  return read_signals(thread).pending & parse_signal_set(text, "\nsigmask:");
}

static void notify_thread(Thread *thread) {
  thread->may_have_signal = true;
  if (thread->state != HELD) thread->state = READY;
}

void notify_all_of_signal(void) {
  FOR_EACH_THREAD(thread) {
    notify_thread(thread);
  }
}

void notify_of_signal(int pid, int tid) {
  FOR_EACH_THREAD(thread) {
    if (tid == 0 ? thread->process->pid == pid : thread->tid == tid) notify_thread(thread);
    // Whichever thread runs first takes a signal for the process. Linux prefers the main thread, and Python relies on that.
    if (tid == 0 && thread->tid == pid) run_next(thread);
  }
}

void signal_all_processes(int signal) {
  FOR_EACH_THREAD(thread) {
    if (thread->tid == thread->process->pid && kill(thread->tid, signal) == 0) notify_of_signal(thread->tid, 0);
  }
}

void deliver_signal(Thread *thread) {
  siginfo_t info = {0};
  ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info);
  bool is_from_kernel = info.si_code > 0;
  // The filter raises this for a call through `int 0x80`.
  if (info.si_signo == SIGSYS && is_from_kernel) refuse("32-bit", "%s", "");
  if (info.si_signo == SIGTRAP && info.si_code == TRAP_TRACE) refuse("internal", "a single step was left on");
  if (info.si_signo == SIGCHLD && is_from_kernel) {
    info.si_utime = info.si_stime = 0;
    ptrace(PTRACE_SETSIGINFO, thread->tid, 0, &info);
  }
  int signal = WSTOPSIG(thread->status);
  if (SIGNAL_BIT(signal) & CRASH_SIGNALS) {
    thread->may_have_signal = true;
    // Runtimes handle these, for example to throw an exception for a null pointer.
    if (!(read_signals(thread).caught & SIGNAL_BIT(signal))) report_stack(thread, signal);
  }
  thread->signal_to_deliver = signal;
}

// Returns whether a signal was sent.
static bool send_signal(Thread *thread, int signal) {
  if (signal == SIGSTOP) refuse("stop-signal", "%d", signal);
  long result = perform(thread);
  if (signal == SIGKILL) reap_killed_processes();
  return result == 0 && signal != 0;
}

Outcome signal_process(Thread *thread, const long *args) {
  if (!send_signal(thread, (int)args[1])) return DONE;
  const Thread *target = thread->call.number == SYS_pidfd_send_signal ? nullptr : find_thread((int)args[0]);
  if (target) notify_of_signal(target->process->pid, 0);
  else notify_all_of_signal();
  return DONE;
}

Outcome signal_thread(Thread *thread, const long *args) {
  const long *rest = thread->call.number == SYS_tkill ? args : args + 1;
  if (send_signal(thread, (int)rest[1])) notify_of_signal(0, (int)rest[0]);
  return DONE;
}

Outcome suspend_thread(Thread *thread, const long *args) {
  long mask = thread->call.number == SYS_pause ? 0 : args[0];
  return park(thread, (Wait){WAITING, .never_restarts = true, .mask = mask});
}

Outcome wait_for_signal(Thread *thread, const long *args) {
  uint64_t wanted;
  // A write can raise SIGPIPE without the link's knowledge.
  thread->may_have_signal = true;
  if (!READ(thread, args[0], wanted) || read_signals(thread).pending & wanted) return RUN;
  if (args[2] != 0) {
    long timeout = read_time(thread, args[2], 1);
    if (timeout < 0) return finish(thread, timeout);
    set_timeout(thread, timeout);
  }
  return park(thread, (Wait){WAITING, .on_timeout = -EAGAIN, .never_restarts = true});
}

Outcome create_signalfd(Thread *thread, const long *args) {
  uint64_t signals;
  if (READ(thread, args[1], signals)) thread->process->image.signalfd_signals |= signals;
  return RUN;
}
