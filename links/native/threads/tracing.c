// Creates, resumes and reaps traced threads.
#include <sched.h>

#include "calls/calls.h"

Thread *threads;
int first_pid;
int exit_code = -1;
volatile long stop_count;
volatile bool is_awaiting_stop;

// Callers may still refer to these.
static Thread *dead_threads;

Thread *find_thread(int tid) {
  FOR_EACH_THREAD(thread) {
    if (thread->tid == tid) return thread;
  }
  return nullptr;
}

// A new thread may stop before its parent has reported it.
static Thread *find_or_add_thread(int tid) {
  Thread **link = &threads;
  for (int count = 1; *link && (*link)->tid != tid; link = &(*link)->next)
    if (++count > MAX_THREADS) refuse("threads", "%d", MAX_THREADS);
  if (!*link) {
    *link = allocate(sizeof **link);
    (*link)->tid = tid;
  }
  return *link;
}

void release_vfork_parent(Thread *child) {
  Thread *parent = find_thread(child->vfork_parent);
  if (parent) parent->state = READY;
  child->vfork_parent = 0;
}

static void remove_thread(Thread *thread) {
  Thread **link = &threads;
  while (*link != thread) link = &(*link)->next;
  *link = thread->next;
  thread->next = dead_threads;
  dead_threads = thread;
  thread->state = DEAD;
  thread->is_stopped = true;
  unwatch_all(thread);
  release_vfork_parent(thread);
  recheck_shared_futexes();
  Process *process = thread->process;
  if (!process) return;
  process->thread_count--;
  // A main thread that has asked to exit waits for the others.
  Thread *main_thread = find_thread(process->pid);
  if (main_thread && main_thread->exits_alone) main_thread->state = READY;
  if (process->thread_count > 0) return;
  close(process->pidfd);
  process->pidfd = -1;
  delete_timers_of(process, false);
  notify_all_of_signal();
}

void free_dead_threads(void) {
  while (dead_threads) {
    Thread *thread = dead_threads;
    dead_threads = thread->next;
    free(thread->watched);
    free(thread);
  }
}

// A thread that calls exec takes the place and the ID of the main thread, whose end is never reported.
static void replace_main_thread(int pid) {
  long former_tid = pid;
  ptrace(PTRACE_GETEVENTMSG, pid, 0, &former_tid);
  if (former_tid == pid) return;
  remove_thread(find_or_add_thread(pid));
  find_or_add_thread((int)former_tid)->tid = pid;
}

static void collect_event(void) {
  int status;
  is_awaiting_stop = true;
  int tid = waitpid(-1, &status, __WALL);
  is_awaiting_stop = false;
  require(tid, "internal", "waitpid");
  if (WIFSTOPPED(status)) {
    if (EVENT_OF(status) == PTRACE_EVENT_EXEC) replace_main_thread(tid);
    Thread *thread = find_or_add_thread(tid);
    thread->status = status;
    thread->is_stopped = true;
    return;
  }
  if (tid == first_pid) exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  // An orphan is reported twice, because the link is then also its parent.
  Thread *thread = find_thread(tid);
  if (thread) remove_thread(thread);
}

// A thread that has been killed has left its stop, so ptrace cannot read it.
static bool is_any_thread_dying(void) {
  long message;
  FOR_EACH_THREAD(thread) {
    if (ptrace(PTRACE_GETEVENTMSG, thread->tid, 0, &message) < 0) return true;
  }
  return false;
}

void reap_killed_processes(void) {
  while (is_any_thread_dying()) collect_event();
}

void kill_all_processes(void) {
  FOR_EACH_THREAD(thread) {
    kill(thread->tid, SIGKILL);
  }
  while (threads) collect_event();
}

static void run_until_event(Thread *thread, int how) {
  long signal = thread->signal_to_deliver;
  thread->signal_to_deliver = 0;
  thread->is_stopped = false;
  ptrace(how, thread->tid, 0, signal);
  while (!thread->is_stopped) collect_event();
  if (thread->state == DEAD) reap_killed_processes();
}

// Records the call if the thread is at its exit. Returns false if it has stopped for another reason.
static bool record_stop(const Thread *thread) {
  if (thread->state == DEAD || !IS_SIGNAL_STOP(thread->status, SIGTRAP | 0x80)) return false;
  Registers registers;
  ptrace(PTRACE_GETREGS, thread->tid, 0, &registers);
  record_call(thread, read_call(&registers), (long)registers.rax);
  return true;
}

static bool is_at_entry(const Thread *thread) {
  return thread->state != DEAD && EVENT_OF(thread->status) == PTRACE_EVENT_SECCOMP;
}

// A call that the link has answered has the number -1.
static bool enters_recorded_call(const Thread *thread) {
  return is_at_entry(thread) && needs_recording(ptrace(PTRACE_PEEKUSER, thread->tid, offsetof(Registers, orig_rax), 0));
}

static bool has_stopped_only_to_record(const Thread *thread) {
  long message;
  return is_at_entry(thread) && ptrace(PTRACE_GETEVENTMSG, thread->tid, 0, &message) == 0 && message == ONLY_TO_RECORD;
}

void resume(Thread *thread, int how) {
  for (bool is_first = true; thread->state != DEAD; is_first = false) {
    // A loop of calls that stop only for their lookups must still be found to spin.
    if (is_first || is_recording) stop_count++;
    run_until_event(thread, is_recording && enters_recorded_call(thread) ? PTRACE_SYSCALL : how);
    if (!is_recording && !settings.reports_lookups) return;
    if (settings.reports_lookups && is_at_entry(thread)) report_lookups(thread);
    if (is_recording && record_stop(thread) ? how == PTRACE_SYSCALL : !has_stopped_only_to_record(thread)) return;
  }
}

static Process *create_process(int pid, Image image) {
  Process *process = allocate(sizeof *process);
  *process = (Process){.pid = pid, .image = image, .cpu_limit = {RLIM_INFINITY, RLIM_INFINITY}};
  process->pidfd = require(syscall(SYS_pidfd_open, pid, 0), "ptrace", "pidfd_open");
  return process;
}

Thread *await_first_stop(int tid, Process *process) {
  Thread *thread = find_or_add_thread(tid);
  thread->process = process;
  process->thread_count++;
  while (!thread->is_stopped) collect_event();
  return thread;
}

void seize_process(int pid) {
  long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC |
                 PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  require(ptrace(PTRACE_SEIZE, pid, 0, options), "ptrace", "ptrace");
  MUST(ptrace(PTRACE_INTERRUPT, pid, 0, 0));
  Thread *thread = await_first_stop(pid, create_process(pid, (Image){0}));
  close(require(borrow_descriptor(thread, STDERR_FILENO), "ptrace", "pidfd_getfd"));
}

void adopt_child(Thread *parent) {
  long tid;
  MUST(ptrace(PTRACE_GETEVENTMSG, parent->tid, 0, &tid));
  long flags = parent->call.number == SYS_clone ? parent->call.args[0] : 0;
  Process *process = flags & CLONE_THREAD ? parent->process : create_process((int)tid, parent->process->image);
  process->cpu_limit = parent->process->cpu_limit;
  Thread *child = await_first_stop((int)tid, process);
  if (!has_had_threads) {
    has_had_threads = true;
    plant_in_process(parent);
    if (!(flags & CLONE_VM)) plant_in_process(child);
  }
  child->may_have_signal = parent->may_have_signal;
  if (flags & CLONE_CHILD_CLEARTID) child->tid_address = parent->call.args[3];
  if (EVENT_OF(parent->status) != PTRACE_EVENT_VFORK) return;
  child->vfork_parent = parent->tid;
  hold(parent, NEVER);
}
