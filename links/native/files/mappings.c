// Memory maps. A store through one makes no system call, so the link finds it by comparing the hashes of pages.
#include <sys/mman.h>

#include "files/files.h"

typedef struct MappedFile {
  struct MappedFile *next;
  Inode *inode;
  int fd;
  uint64_t *hashes;  // Of each page as the simulator has it, or 0 if that is unknown.
  long page_count;
  // A watch sees only one mapping in one process. The latter is known from the IDs that were given out after `last_pid`.
  struct StoreWatch *watch;
  bool is_watchable;
  long last_pid;
  int pid;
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

static void report_changes(MappedFile *file, long start, long end) {
  if (scan_pages(file, start, end, true)) mark_changed(file->inode, file->fd);
}

void report_all_stores(void) {
  for (MappedFile *file = mapped_files; file; file = file->next) report_changes(file, 0, LONG_MAX);
}

static void stop_watching(MappedFile *file) {
  file->is_watchable = false;
  end_watch(&file->watch);
}

static bool may_have_forked(const MappedFile *file) {
  long unexplained = read_last_pid() - file->last_pid;
  FOR_EACH_THREAD(thread) unexplained -= thread->process->pid == file->pid && thread->tid > file->last_pid;
  return file->last_pid == 0 || unexplained != 0;
}

// In doubt, a page counts as dirty, so that a correct program loses nothing.
void report_stores(const Inode *inode, long start, long end) {
  for (MappedFile *file = mapped_files; file; file = file->next) {
    if (inode && file->inode != inode) continue;
    report_changes(file, start, end);
    if (!has_failed_sync()) continue;
    if (may_have_forked(file)) stop_watching(file);
    report_dirty_pages(file->watch, file->inode, start, MIN(end, lseek(file->fd, 0, SEEK_END)));
  }
}

static void watch_region(Thread *thread, const Region *region) {
  MappedFile *file = region->is_shared && region->is_writable ? inode_at(region->device, region->inode)->mapping : nullptr;
  if (!file || !file->is_watchable) return;
  file->is_watchable = false;
  for (MappedFile *other = mapped_files; other; other = other->next)
    if (overlaps_watch(other->watch, region)) stop_watching(other);
  file->watch = watch_stores(thread, region);
}

void watch_mappings(Thread *thread) {
  if (mapped_files) for_each_region(thread, watch_region);
}

int descriptor_of_mapping(const Inode *inode) { return inode->mapping ? inode->mapping->fd : -1; }

void forget_pages(Inode *inode, long start, long end) {
  const MappedFile *file = inode->mapping;
  if (!file) return;
  for (long page = start / PAGE_BYTES; page < file->page_count && page * PAGE_BYTES < end; page++) file->hashes[page] = 0;
}

static void track_stores(const Thread *thread, Inode *inode, int fd) {
  if (!mapped_files) send_frame("mapped");
  // A copy of the descriptor would share the program's position and keep its locks.
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  inode->mapping = allocate(sizeof(MappedFile));
  *inode->mapping = (MappedFile){
      .next = mapped_files,
      .inode = inode,
      .fd = MUST(open(path, O_RDONLY)),
      .last_pid = read_last_pid(),
      .pid = thread->process->pid,
  };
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
  if (!inode || inode->kind != STORED || !S_ISREG(status.st_mode)) return RUN;
  bool may_store = (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDWR;
  if (inode->mapping && may_store) stop_watching(inode->mapping);
  if (inode->mapping) return RUN;
  if (!(args[2] & PROT_WRITE)) {
    has_read_only_mapping |= may_store;
    return RUN;
  }
  track_stores(thread, inode, fd);
  inode->mapping->is_watchable = true;
  if (!has_failed_sync()) return RUN;
  if (perform(thread) >= 0) watch_mappings(thread);
  return DONE;
}

static void track_region(Thread *thread, const Region *region) {
  const long *args = thread->call.args;
  if (!region->is_shared || region->end <= args[0] || region->start - args[0] >= args[1]) return;
  Inode *inode = inode_at(region->device, region->inode);
  if (inode->mapping) stop_watching(inode->mapping);
  if (inode->kind != STORED || inode->mapping) return;
  SCOPED_FD fd = open(region->path, O_PATH);
  // A file that has been removed cannot be read after a restart.
  if (fd >= 0) track_stores(thread, inode, fd);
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
  const Inode *inode = inode_at(region->device, region->inode);
  if (inode->kind != STORED) return;
  report_stores(inode, start - region->start + region->offset, end - region->start + region->offset);
  begin_sync(thread, inode, descriptor_of_mapping(inode));
}

Outcome sync_mapping(Thread *thread, const long *args) {
  if (perform(thread) == 0 && args[2] & MS_SYNC) for_each_region(thread, sync_region);
  return DONE;
}
