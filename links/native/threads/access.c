// The registers, memory and descriptors of a stopped thread.
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include "threads/threads.h"

void load_registers(Thread *thread) { ptrace(PTRACE_GETREGS, thread->tid, 0, &thread->registers); }

void store_registers(const Thread *thread) { ptrace(PTRACE_SETREGS, thread->tid, 0, &thread->registers); }

Syscall read_call(const Registers *r) { return (Syscall){r->orig_rax, {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9}}; }

void put_arguments(Registers *registers, const Syscall *call) {
  registers->rdi = call->args[0];
  registers->rsi = call->args[1];
  registers->rdx = call->args[2];
  registers->r10 = call->args[3];
  registers->r8 = call->args[4];
  registers->r9 = call->args[5];
}

bool read_memory(const Thread *thread, long address, void *to, long size) {
  struct iovec local = {to, size};
  struct iovec remote = {(void *)address, size};
  return size == 0 || (address != 0 && process_vm_readv(thread->tid, &local, 1, &remote, 1, 0) == size);
}

bool write_memory(const Thread *thread, long address, const void *from, long size) {
  struct iovec local = {(void *)from, size};
  struct iovec remote = {(void *)address, size};
  return size == 0 || (address != 0 && process_vm_writev(thread->tid, &local, 1, &remote, 1, 0) == size);
}

bool read_string(const Thread *thread, long address, char to[PATH_MAX]) {
  // The page after the string may not exist.
  for (long at = 0; at < PATH_MAX;) {
    long size = MIN(PATH_MAX - at, (long)(PAGE_SIZE - (address + at) % PAGE_SIZE));
    if (!read_memory(thread, address + at, to + at, size)) break;
    if (memchr(to + at, '\0', size)) return true;
    at += size;
  }
  return false;
}

int borrow_descriptor(const Thread *thread, long fd) {
  int copy = (int)syscall(SYS_pidfd_getfd, thread->process->pidfd, (int)fd, 0);
  if (copy < 0 && errno == EMFILE) refuse("internal", "pidfd_getfd: %m");
  return copy;
}

int open_proc_file(const Thread *thread, const char *name, int flags) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/%s", thread->tid, name);
  return require(open(path, flags), "internal", path);
}

// A line is `START-END rwxp OFFSET MAJOR:MINOR INODE PATH`. See proc_pid_maps(5).
static Region parse_region(char *line) {
  Region region;
  line[strcspn(line, "\n")] = '\0';
  region.start = (long)strtoul(line, &line, 16);
  region.end = (long)strtoul(line + 1, &line, 16);
  region.is_readable = line[1] == 'r';
  region.is_writable = line[2] == 'w';
  region.is_executable = line[3] == 'x';
  region.is_shared = line[4] == 's';
  region.offset = strtol(line + 5, &line, 16);
  unsigned major_number = strtoul(line, &line, 16);
  region.device = makedev(major_number, strtoul(line + 1, &line, 16));
  region.inode = strtoul(line, &line, 10);
  region.path = line + strspn(line, " ");
  return region;
}

void for_each_region(Thread *thread, void visit(Thread *thread, const Region *region)) {
  char line[PATH_MAX + 128];
  FILE *maps = fdopen(open_proc_file(thread, "maps", O_RDONLY), "r");
  if (!maps) refuse("internal", "fdopen: %m");
  while (fgets(line, sizeof line, maps)) {
    Region region = parse_region(line);
    visit(thread, &region);
  }
  fclose(maps);
}
