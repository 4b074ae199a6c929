// Compiles the table of calls into a seccomp filter, which stops a thread only at the calls that the link must see.
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

#include "calls/calls.h"

static struct sock_filter instructions[BPF_MAXINSNS];
static int instruction_count;

// A jump goes on with the next instruction if its test holds, and otherwise skips `skipped`.
static void emit(int operation, uint32_t value, int skipped) {
  instructions[instruction_count++] = (struct sock_filter)BPF_JUMP(operation, value, 0, skipped);
}

static void emit_load(size_t offset) { emit(BPF_LD | BPF_W | BPF_ABS, offset, 0); }

static void emit_condition(Condition condition) {
  if (condition.test == AFTER_STOP_AT_CALL) return;
  emit_load(offsetof(struct seccomp_data, args) + sizeof(uint64_t) * condition.argument);
  if (condition.test == HAS_SECOND_BYTE) emit(BPF_ALU | BPF_RSH, 8, 0);
  emit(BPF_JMP | (condition.test == HAS_ANY_BIT ? BPF_JSET : BPF_JEQ), condition.value, 1);
  emit(BPF_RET, SECCOMP_RET_TRACE, 0);
}

static void emit_call(int number, const CallEntry *entry) {
  int jump = instruction_count;
  emit(BPF_JMP | BPF_JEQ, number, 0);
  for (int i = 0; i < MAX_CONDITIONS && entry->only_if[i].test != NO_TEST; i++) emit_condition(entry->only_if[i]);
  bool is_observed = (is_recording && needs_recording(number)) || (settings.reports_lookups && entry->files);
  emit(BPF_RET, is_observed ? SECCOMP_RET_TRACE | ONLY_TO_RECORD : SECCOMP_RET_ALLOW, 0);
  instructions[jump].jf = instruction_count - jump - 1;
}

int install_filter(void) {
  emit_load(offsetof(struct seccomp_data, arch));
  instructions[instruction_count++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, AUDIT_ARCH_X86_64, 1, 0);
  emit(BPF_RET, SECCOMP_RET_TRAP, 0);
  emit_load(offsetof(struct seccomp_data, nr));
  for (int number = 0; number < CALL_COUNT; number++) {
    const CallEntry *entry = &call_table[number];
    if (entry->serves_terminal && settings.has_terminal) continue;
    if (entry->name && (!entry->handler || entry->only_if[0].test != NO_TEST)) emit_call(number, entry);
  }
  emit(BPF_RET, SECCOMP_RET_TRACE, 0);
  struct sock_fprog program = {instruction_count, instructions};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  // Without the flag, some kernels would take the process for a sandbox, and slow down its branches.
  return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program);
}

void stop_at_call(Thread *thread, int number) {
  long address = SHARED_PAGE_ADDRESS + offsetof(SharedPage, path);
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, number, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_TRACE),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {COUNT_OF(code), (struct sock_filter *)(address + sizeof program)};
  static_assert(sizeof program + sizeof code <= sizeof shared->path, "the filter must fit");
  memcpy(mempcpy(shared->path, &program, sizeof program), code, sizeof code);
  long flags = SECCOMP_FILTER_FLAG_SPEC_ALLOW | SECCOMP_FILTER_FLAG_TSYNC;
  long result = perform_instead(thread, (Syscall){SYS_seccomp, {SECCOMP_SET_MODE_FILTER, flags, address}});
  if (result != 0) refuse("internal", "seccomp: %ld", result);
}
