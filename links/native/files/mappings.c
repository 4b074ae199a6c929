// Memory maps. A store through one makes no system call, so the link finds it by comparing the hashes of pages.
#include <sys/mman.h>

#include "files/files.h"

#define PAGE_BYTES ((long)PAGE_SIZE)

typedef struct MappedFile {
  struct MappedFile *next;
  Inode *inode;
  int fd;
  uint64_t *hashes;  // Of each page as the simulator has it, or 0 if that is unknown.
  long page_count;
} MappedFile;

static MappedFile *mapped_files;
// Whether a stored file was mapped without write access. Its pages are hashed only once `mprotect` grants that.
static bool has_read_only_mapping;

static uint64_t *hash_of_page(MappedFile *file, long page) {
  if (page >= file->page_count) {
    long count = 2 * page + 1;
    file->hashes = resize(file->hashes, count * sizeof *file->hashes);
    memset(file->hashes + file->page_count, 0, (count - file->page_count) * sizeof *file->hashes);
    file->page_count = count;
  }
  return &file->hashes[page];
}

// Updates the hashes of a range, skipping holes. Returns whether any has changed.
static bool scan_pages(MappedFile *file, long start, long end, bool reports) {
  char page[PAGE_BYTES];
  bool has_changed = false;
  for (long at = lseek(file->fd, start, SEEK_DATA); at >= 0 && at < end; at = lseek(file->fd, at + PAGE_BYTES, SEEK_DATA)) {
    at -= at % PAGE_BYTES;
    long size = MUST(pread(file->fd, page, sizeof page, at));
    uint64_t hash = hash_bytes(size, page, size) | 1;
    uint64_t *known = hash_of_page(file, at / PAGE_BYTES);
    if (hash == *known) continue;
    *known = hash;
    has_changed = true;
    if (reports) send_payload(page, size, "write %d %ld", file->inode->number, at);
  }
  return has_changed;
}

void report_stores(Inode *inode, long start, long end) {
  if (inode->mapping && scan_pages(inode->mapping, start, end, true)) mark_changed(inode, inode->mapping->fd);
}

void report_all_stores(void) {
  for (MappedFile *file = mapped_files; file; file = file->next) report_stores(file->inode, 0, LONG_MAX);
}

void forget_pages(Inode *inode, long start, long end) {
  const MappedFile *file = inode->mapping;
  if (!file) return;
  for (long page = start / PAGE_BYTES; page < file->page_count && page * PAGE_BYTES < end; page++) file->hashes[page] = 0;
}

static void track_stores(Inode *inode, int fd) {
  if (!mapped_files) send_frame("mapped");
  // A copy of the descriptor would share the program's position and keep its locks.
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  inode->mapping = allocate(sizeof(MappedFile));
  *inode->mapping = (MappedFile){.next = mapped_files, .inode = inode, .fd = MUST(open(path, O_RDONLY))};
  mapped_files = inode->mapping;
  scan_pages(inode->mapping, 0, LONG_MAX, false);
}

Outcome map_file(Thread *thread, const long *args) {
  if (args[3] & MAP_ANONYMOUS) return RUN;
  SCOPED_FD fd = borrow_descriptor(thread, args[4]);
  if (!(args[3] & MAP_SHARED)) {
    long start = perform(thread);
    if (start >= 0) plant_breakpoints(thread, fd, &(Region){.start = start, .end = start + args[1], .offset = args[5]});
    return DONE;
  }
  struct stat status;
  Inode *inode = identify(fd, &status);
  if (!inode || inode->kind != STORED || !S_ISREG(status.st_mode) || inode->mapping) return RUN;
  if (args[2] & PROT_WRITE) track_stores(inode, fd);
  else if ((fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDWR) has_read_only_mapping = true;
  return RUN;
}

static void track_region(Thread *thread, const Region *region) {
  const long *args = thread->call.args;
  if (!region->is_shared || region->end <= args[0] || region->start - args[0] >= args[1]) return;
  Inode *inode = inode_at(region->device, region->inode);
  if (inode->kind != STORED || inode->mapping) return;
  SCOPED_FD fd = open(region->path, O_PATH);
  // A file that has been removed cannot be read after a restart.
  if (fd >= 0) track_stores(inode, fd);
}

Outcome make_writable(Thread *thread, const long *args) {
  if (!has_read_only_mapping) return RUN;
  if (perform(thread) == 0) for_each_region(thread, track_region);
  return DONE;
}

static void sync_region(Thread *thread, const Region *region) {
  long start = MAX(region->start, thread->call.args[0]);
  long end = MIN(region->end, thread->call.args[0] + thread->call.args[1]);
  if (start >= end || !region->is_shared) return;
  Inode *inode = inode_at(region->device, region->inode);
  if (inode->kind != STORED) return;
  report_stores(inode, start - region->start + region->offset, end - region->start + region->offset);
  begin_sync(thread, inode);
}

Outcome sync_mapping(Thread *thread, const long *args) {
  if (perform(thread) == 0 && args[2] & MS_SYNC) for_each_region(thread, sync_region);
  return DONE;
}
