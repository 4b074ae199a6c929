// Syncs. The simulator decides how long one takes and whether it fails. Other threads run in the meantime.
#include "files/files.h"

void begin_sync(Thread *thread, const Inode *inode) {
  send_frame("sync %d %d", inode->number, thread->tid);
  thread->pending_syncs++;
  hold(thread, NEVER);
}

void complete_sync(int tid, bool has_succeeded) {
  Thread *thread = find_thread(tid);
  if (!thread || thread->pending_syncs == 0) return;
  if (!has_succeeded && thread->call.number != SYS_sync) finish(thread, -EIO);
  if (--thread->pending_syncs == 0) thread->state = READY;
}

void report_volatile_sync(int fd) {
  char path[PATH_MAX];
  read_descriptor_path(fd, path);
  send_payload(path, (long)strlen(path), "volatile");
}

Outcome sync_file(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  Inode *inode = identify(fd, &status);
  if (!inode || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) || fcntl(fd, F_GETFL) & O_PATH) return RUN;
  if (inode->kind == STORED) {
    report_stores(inode, 0, LONG_MAX);
    begin_sync(thread, inode);
  } else if (inode->kind == ORDINARY && S_ISREG(status.st_mode) && inode->modified_at != 0 && status.st_nlink > 0) {
    report_volatile_sync(fd);
  }
  return finish(thread, 0);
}

Outcome sync_everything(Thread *thread, const long *args) {
  if (thread->call.number == SYS_syncfs) {
    SCOPED_FD fd = borrow_descriptor(thread, args[0]);
    if (fd < 0) return finish(thread, -EBADF);
  }
  report_all_stores();
  for (const Inode *inode = changed_inodes; inode; inode = inode->next_changed) begin_sync(thread, inode);
  return finish(thread, 0);
}
