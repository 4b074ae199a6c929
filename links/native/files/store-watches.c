// Finds the stores to a mapping that leave its bytes as they were. They matter only after a failed sync, because they make
// a page dirty again. userfaultfd protects the pages, and since Linux 6.7 the kernel lifts that by itself at the first store.
#include <linux/userfaultfd.h>
#include <sys/ioctl.h>

#include "files/files.h"

// Older headers lack these.
enum { ASYNC_PROTECTION = 1 << 15, USER_MODE_ONLY = 1 };
// In an entry of /proc/PID/pagemap.
#define IS_PROTECTED (1UL << 57)

typedef struct StoreWatch {
  int faults, pagemap;
  Region region;
} StoreWatch;

static bool protect_range(int faults, long start, long end) {
  return ioctl(faults, UFFDIO_WRITEPROTECT, &(struct uffdio_writeprotect){{start, end - start}, UFFDIO_WRITEPROTECT_MODE_WP}) ==
         0;
}

// The descriptor belongs to the memory of the process that creates it.
static int create_fault_descriptor(Thread *thread) {
  long result = (long)thread->registers.rax;
  long own = perform_instead(thread, (Syscall){SYS_userfaultfd, {O_CLOEXEC | USER_MODE_ONLY}});
  int faults = own < 0 ? -1 : borrow_descriptor(thread, own);
  if (own >= 0) perform_instead(thread, (Syscall){SYS_close, {own}});
  finish(thread, result);
  return faults;
}

StoreWatch *watch_stores(Thread *thread, const Region *region) {
  SCOPED_FD faults = create_fault_descriptor(thread);
  struct uffdio_register request = {.range = {region->start, region->end - region->start}, .mode = UFFDIO_REGISTER_MODE_WP};
  if (ioctl(faults, UFFDIO_API, &(struct uffdio_api){.api = UFFD_API, .features = ASYNC_PROTECTION}) < 0) return nullptr;
  if (ioctl(faults, UFFDIO_REGISTER, &request) < 0 || !protect_range(faults, region->start, region->end)) return nullptr;
  StoreWatch *watch = allocate(sizeof *watch);
  *watch = (StoreWatch){MUST(dup(faults)), open_proc_file(thread, "pagemap", O_RDONLY), *region};
  return watch;
}

bool overlaps_watch(const StoreWatch *watch, const Region *region) {
  return watch && watch->region.start < region->end && region->start < watch->region.end;
}

void end_watch(StoreWatch **watch) {
  if (!*watch) return;
  close((*watch)->faults);
  close((*watch)->pagemap);
  free(*watch);
  *watch = NULL;
}

// A page that is no longer mapped there is not protected either.
static bool take_store(const StoreWatch *watch, long offset) {
  long address = watch->region.start + offset - watch->region.offset;
  uint64_t entry = 0;
  if (address < watch->region.start || address >= watch->region.end) return true;
  if (pread(watch->pagemap, &entry, sizeof entry, address / PAGE_BYTES * (long)sizeof entry) > 0 && entry & IS_PROTECTED)
    return false;
  protect_range(watch->faults, address, address + PAGE_BYTES);
  return true;
}

void report_dirty_pages(const StoreWatch *watch, const Inode *inode, long start, long end) {
  while (start < end) {
    long clean = watch ? start : end;
    while (clean < end && take_store(watch, clean)) clean += PAGE_BYTES;
    if (clean > start) send_frame("dirty %d %ld %ld", inode->number, start, clean);
    start = clean + PAGE_BYTES;
  }
}
