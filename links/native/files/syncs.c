// Syncs. The simulator decides how long one takes and whether it fails. Other threads run in the meantime.
#include "files/files.h"

typedef struct PendingSync {
  struct PendingSync *next;
  int id;
  const Inode *inode;  // nullptr for the whole disk.
  int fd;              // A copy of the caller's descriptor, or -1.
  SyncHandler *handler;
  long context;
} PendingSync;

static PendingSync *pending_syncs;
static enum { DISK_UNASKED, DISK_HEALTHY, DISK_FAILED } disk_state;

bool has_failed_sync(void) {
  if (disk_state == DISK_UNASKED) disk_state = equals(ask_simulator("disk")->payload, "failed") ? DISK_FAILED : DISK_HEALTHY;
  return disk_state == DISK_FAILED;
}

void request_sync(const Inode *inode, int fd, SyncHandler *handler, long context) {
  static int last_id;
  PendingSync *sync = allocate(sizeof *sync);
  *sync = (PendingSync){pending_syncs, ++last_id, inode, fd < 0 ? -1 : (int)MUST(dup(fd)), handler, context};
  pending_syncs = sync;
  if (inode) send_frame("sync %d %d", inode->number, sync->id);
  else send_frame("%s %d", fd < 0 ? "syncall" : "syncfs", sync->id);
}

void complete_sync(int id, bool has_succeeded) {
  PendingSync **link = &pending_syncs;
  while (*link && (*link)->id != id) link = &(*link)->next;
  PendingSync *sync = *link;
  if (!sync) return;
  *link = sync->next;
  if (!has_succeeded) spread_sync_error(sync->inode);
  bool has_earlier_error = take_sync_error(sync->fd, sync->inode);
  close_scoped(&sync->fd);
  sync->handler(sync->context, has_succeeded && !has_earlier_error);
  if (!has_succeeded) disk_state = DISK_FAILED;
  free(sync);
}

static void release_thread(long tid, bool has_succeeded) {
  Thread *thread = find_thread((int)tid);
  if (!thread || thread->pending_syncs == 0) return;
  if (!has_succeeded && disk_state == DISK_HEALTHY) watch_mappings(thread);
  if (!has_succeeded && thread->call.number != SYS_sync) finish(thread, -EIO);
  if (--thread->pending_syncs == 0) thread->state = READY;
}

void begin_sync(Thread *thread, const Inode *inode, int fd) {
  request_sync(inode, fd, release_thread, thread->tid);
  thread->pending_syncs++;
  hold(thread, NEVER);
}

void report_volatile_sync(int fd) {
  char path[PATH_MAX];
  read_descriptor_path(fd, path);
  send_payload(path, (long)strlen(path), "volatile");
}

bool prepare_sync(Inode *inode, int fd, const struct stat *status) {
  if (inode->kind == STORED) report_stores(inode, 0, LONG_MAX);
  if (inode->kind == ORDINARY && S_ISREG(status->st_mode) && inode->modified_at != 0 && status->st_nlink > 0)
    report_volatile_sync(fd);
  return inode->kind == STORED;
}

Outcome sync_file(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  Inode *inode = identify(fd, &status);
  if (!inode || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) || fcntl(fd, F_GETFL) & O_PATH) return RUN;
  if (prepare_sync(inode, fd, &status)) begin_sync(thread, inode, fd);
  return finish(thread, 0);
}

Outcome sync_everything(Thread *thread, const long *args) {
  SCOPED_FD fd = thread->call.number == SYS_syncfs ? borrow_descriptor(thread, args[0]) : -1;
  if (thread->call.number == SYS_syncfs && fd < 0) return finish(thread, -EBADF);
  report_stores(nullptr, 0, LONG_MAX);
  begin_sync(thread, nullptr, fd);
  return finish(thread, 0);
}
