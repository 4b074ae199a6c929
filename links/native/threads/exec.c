// Prepares a process that has just loaded a program: gives it the virtual clock, seeded bytes and breakpoints.
#include <elf.h>
#include <sys/mman.h>

#include "calls/calls.h"

enum { CODE_SEGMENT_64 = 0x33 };

static long read_word(const Thread *thread, long address) {
  long word = 0;
  READ(thread, address, word);
  return word;
}

// The stack holds argc, the arguments, NULL, the environment, NULL and the auxiliary vector.
static void rewrite_auxiliary_vector(Thread *thread) {
  long stack = (long)thread->registers.rsp;
  long at = stack + 8 * (read_word(thread, stack) + 2);
  while (read_word(thread, at) != 0) at += 8;
  Image *image = &thread->process->image;
  image->auxv = at + 8;
  long vdso = VDSO_ADDRESS;
  char random_bytes[16];
  fill_randomly(random_bytes, sizeof random_bytes);
  Elf64_auxv_t entry;
  for (at = image->auxv; READ(thread, at, entry) && entry.a_type != AT_NULL; at += sizeof entry) {
    if (entry.a_type == AT_SYSINFO_EHDR) WRITE(thread, at + 8, vdso);
    if (entry.a_type == AT_RANDOM) WRITE(thread, entry.a_un.a_val, random_bytes);
  }
  image->auxv_size = at + (long)sizeof entry - image->auxv;
}

long inject_call(Thread *thread, Syscall call) {
  Registers registers = thread->registers;
  registers.rax = call.number;
  put_arguments(&registers, &call);
  ptrace(PTRACE_SETREGS, thread->tid, 0, &registers);
  do resume(thread, PTRACE_CONT);
  while (thread->state != DEAD && !IS_SIGNAL_STOP(thread->status, SIGTRAP));
  ptrace(PTRACE_GETREGS, thread->tid, 0, &registers);
  return (long)registers.rax;
}

static void map_vdso(Thread *thread) {
  long entry = (long)thread->registers.rip;
  long original = read_word(thread, entry);
  long path = (long)thread->registers.rsp - 64;
  write_memory(thread, path, VDSO_FILE, sizeof VDSO_FILE);
  uint64_t mask = swap_signal_mask(thread, ~SIGNAL_BIT(SIGTRAP));
  MUST(ptrace(PTRACE_POKETEXT, thread->tid, entry, CALL_AND_TRAP));
  long fd = inject_call(thread, (Syscall){SYS_open, {path, O_RDWR}});
  long access = PROT_READ | PROT_WRITE | PROT_EXEC;
  long address = inject_call(thread, (Syscall){SYS_mmap, {VDSO_ADDRESS, VDSO_SIZE, access, MAP_SHARED | MAP_FIXED, fd}});
  if (address != VDSO_ADDRESS) refuse("internal", "mmap of the vDSO: %s", strerror((int)-address));
  inject_call(thread, (Syscall){SYS_close, {fd}});
  ptrace(PTRACE_POKETEXT, thread->tid, entry, original);
  swap_signal_mask(thread, mask);
  store_registers(thread);
}

static void plant_in_region(Thread *thread, const Region *region) {
  if (!region->is_executable || region->is_shared || region->path[0] != '/') return;
  SCOPED_FD file = open(region->path, O_RDONLY);
  if (file >= 0) plant_breakpoints(thread, file, region);
}

void plant_in_process(Thread *thread) { for_each_region(thread, plant_in_region); }

void prepare_image(Thread *thread) {
  if (thread->registers.cs != CODE_SEGMENT_64) refuse("32-bit", "%s", "");
  // The registers can be changed only once `execve` has returned.
  resume(thread, PTRACE_SYSCALL);
  load_registers(thread);
  thread->process->image.code = nullptr;
  thread->process->image.dispatch_table = 0;
  thread->process->image.counts_bytecodes = false;
  thread->tid_address = 0;
  delete_timers_of(thread->process, true);
  rewrite_auxiliary_vector(thread);
  // The link's own calls are no part of a snapshot.
  bool was_recording = is_recording;
  is_recording = false;
  map_vdso(thread);
  is_recording = was_recording;
  plant_in_process(thread);
  release_vfork_parent(thread);
  if (startup_phase == STARTING) continue_startup_after_exec();
}
