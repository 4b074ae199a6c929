// Passes a call to its handler, which can answer it, run it, or run another in its place.
#include "calls/calls.h"

enum { SYSCALL_LENGTH = 2 };

const CallEntry *find_call(long number) {
  return number >= 0 && number < CALL_COUNT && call_table[number].name ? &call_table[number] : nullptr;
}

const char *name_of_call(long number) {
  const CallEntry *entry = find_call(number);
  return entry ? entry->name : "-";
}

// Takes a thread from the exit of its call back to the entry. No signal handler may run in between.
static void reenter_call(Thread *thread) {
  if (!thread->progress.is_at_exit) return;
  thread->progress.is_at_exit = false;
  uint64_t mask = swap_signal_mask(thread, ~0UL);
  thread->registers.rip -= SYSCALL_LENGTH;
  thread->registers.rax = thread->call.number;
  store_registers(thread);
  do resume(thread, PTRACE_CONT);
  while (thread->state != DEAD && EVENT_OF(thread->status) != PTRACE_EVENT_SECCOMP);
  load_registers(thread);
  swap_signal_mask(thread, mask);
}

Outcome serve_call(Thread *thread) {
  const CallEntry *entry = find_call(thread->call.number);
  calling_pid = thread->process->pid;
  if (!entry) refuse("call", "%ld", thread->call.number);
  unwatch_all(thread);
  Outcome outcome = entry->handler(thread, thread->call.args);
  calling_pid = 0;
  if (outcome == PARKED) {
    thread->progress.has_waited = true;
    return PARKED;
  }
  if (outcome == RUN) reenter_call(thread);
  else if (is_recording && !thread->progress.is_at_exit) record_call(thread, thread->call, (long)thread->registers.rax);
  unwatch_all(thread);
  thread->progress.is_open = false;
  thread->progress.futex = 0;
  // An interrupted thread must take its signal at once, or the same signal would interrupt others too.
  long result = (long)thread->registers.rax;
  return result == -EINTR || result == -ERESTARTSYS ? RUN : outcome;
}

Outcome finish(Thread *thread, long result) {
  // The kernel skips a call with the number -1.
  if (!thread->progress.is_at_exit) thread->registers.orig_rax = -1;
  thread->registers.rax = result;
  store_registers(thread);
  return DONE;
}

Outcome finish_like(Thread *thread, long result) { return finish(thread, result < 0 ? -errno : result); }

long perform(Thread *thread) {
  reenter_call(thread);
  resume(thread, PTRACE_SYSCALL);
  thread->progress.is_at_exit = true;
  thread->registers.rax = ptrace(PTRACE_PEEKUSER, thread->tid, offsetof(Registers, rax), 0);
  return (long)thread->registers.rax;
}

long perform_instead(Thread *thread, Syscall call) {
  reenter_call(thread);
  Registers changed = thread->registers;
  changed.orig_rax = call.number;
  put_arguments(&changed, &call);
  ptrace(PTRACE_SETREGS, thread->tid, 0, &changed);
  long result = perform(thread);
  store_registers(thread);
  return result;
}

Syscall with_argument(const Thread *thread, int index, long value) {
  Syscall call = thread->call;
  call.args[index] = value;
  return call;
}

Outcome run_call(Thread *thread, const long *args) { return RUN; }

Outcome ignore_call(Thread *thread, const long *args) { return finish(thread, 0); }

Outcome deny_call(Thread *thread, const long *args) { return finish(thread, -ENOSYS); }

Outcome deny_and_report(Thread *thread, const long *args) {
  send_frame("absent %s %s", name_of_call(thread->call.number), name_calling_program());
  // EINVAL is what programs expect from descriptors that cannot be spliced.
  return finish(thread, thread->call.number == SYS_splice ? -EINVAL : -ENOSYS);
}
