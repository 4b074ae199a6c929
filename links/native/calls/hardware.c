// The hardware that a program sees, which is the same on every host.
#include <sys/random.h>
#include <sys/sysinfo.h>

#include "files/files.h"

#define MEMORY_SIZE (4UL << 30)

Outcome get_random(Thread *thread, const long *args) {
  // This checks the flags.
  if (syscall(SYS_getrandom, nullptr, 0, args[2]) < 0) return finish_like(thread, -1);
  long size = (long)MIN((size_t)args[1], MAX_TRANSFER);
  char *bytes = transfer_buffer();
  fill_randomly(bytes, size);
  return finish(thread, write_memory(thread, args[0], bytes, size) ? size : -EFAULT);
}

Outcome get_system_info(Thread *thread, const long *args) {
  static struct sysinfo info = {.totalram = MEMORY_SIZE, .freeram = MEMORY_SIZE / 2, .procs = 1, .mem_unit = 1};
  info.uptime = read_clock(shared, CLOCK_MONOTONIC) / SECOND;
  return FINISH_WITH(thread, args[0], info);
}

Outcome get_affinity(Thread *thread, const long *args) {
  uint64_t cores = (1UL << settings.cores) - 1;
  if (args[1] == 0 || args[1] % sizeof cores != 0) return finish(thread, -EINVAL);
  if ((int)args[0] != 0 && !find_thread((int)args[0])) return finish(thread, -ESRCH);
  return finish(thread, WRITE(thread, args[2], cores) ? (long)sizeof cores : -EFAULT);
}

Outcome get_core(Thread *thread, const long *args) {
  unsigned first = 0;
  WRITE(thread, args[0], first);
  WRITE(thread, args[1], first);
  return finish(thread, 0);
}

// Every page counts as resident, because the host's page cache differs between runs.
Outcome get_resident_pages(Thread *thread, const long *args) {
  long count = (long)MIN(howmany(args[1], PAGE_SIZE), MAX_TRANSFER);
  if (perform(thread) == 0) write_memory(thread, args[2], memset(transfer_buffer(), 1, count), count);
  return DONE;
}
