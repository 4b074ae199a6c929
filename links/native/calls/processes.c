// Creating, ending and awaiting threads and processes.
#include <sched.h>
#include <sys/resource.h>

#include "calls/calls.h"

#define NEW_NAMESPACES (CLONE_NEWNS | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS)

Outcome clone_thread(Thread *thread, const long *args) {
  // The link finds a thread's descriptors through its process.
  bool has_own_descriptors = args[0] & CLONE_THREAD && !(args[0] & CLONE_FILES);
  if (args[0] & (CLONE_UNTRACED | NEW_NAMESPACES) || has_own_descriptors) refuse_variant(thread, args[0]);
  if (args[0] & CLONE_THREAD) shared->has_threads = true;
  return RUN;
}

Outcome set_tid_address(Thread *thread, const long *args) {
  thread->tid_address = args[0];
  return RUN;
}

// The kernel reports the exit of a main thread only after all others. So that one stays, and only appears to have exited.
Outcome exit_thread(Thread *thread, const long *args) {
  if (thread->tid != thread->process->pid || thread->process->thread_count == 1) return RUN;
  int no_tid = 0;
  if (!thread->exits_alone) WRITE(thread, thread->tid_address, no_tid);
  thread->exits_alone = true;
  recheck_shared_futexes();
  hold(thread, NEVER);
  return PARKED;
}

// Removes the real CPU times from the result of waitid, and returns the child, or 0 if none has changed.
static int clean_child_info(const Thread *thread, long address) {
  siginfo_t info;
  if (!READ(thread, address, info)) refuse_variant(thread, address);
  info.si_utime = info.si_stime = 0;
  WRITE(thread, address, info);
  return info.si_pid;
}

Outcome wait_for_child(Thread *thread, const long *args) {
  bool has_info = thread->call.number == SYS_waitid;
  int options = has_info ? 3 : 2;
  long result = perform_instead(thread, with_argument(thread, options, args[options] | WNOHANG));
  if (result < 0) return DONE;
  if (has_info) result = clean_child_info(thread, args[2]);
  struct rusage usage = {0};
  if (result > 0) WRITE(thread, args[options + 1], usage);
  return result > 0 || args[options] & WNOHANG ? DONE : park(thread, (Wait){.state = WAITING});
}

Outcome control_process(Thread *thread, const long *args) {
  if ((int)args[0] != PR_GET_AUXV) refuse_variant(thread, args[0]);
  // The kernel's own copy of the vector leads to the real clock.
  const Image *image = &thread->process->image;
  char vector[1024];
  long size = MIN((size_t)args[2], MIN((size_t)image->auxv_size, sizeof vector));
  bool is_copied = read_memory(thread, image->auxv, vector, size) && write_memory(thread, args[1], vector, size);
  return finish(thread, is_copied ? image->auxv_size : -EFAULT);
}
