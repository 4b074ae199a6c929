// Opens files.
#include "files/files.h"

// The frame has no effect on the machine, so it does not delay the others of its step.
static void report_opened_output(const Inode *inode) {
  long previous = last_frame_at;
  send_frame("%s", inode->frame);
  last_frame_at = previous;
}

static Outcome open_for_writing(Thread *thread, char path[PATH_MAX], int flags) {
  bool is_new = flags & O_CREAT && access(path, F_OK) < 0;
  bool is_stored = resolve_parent(path) && path_within(path, DATA_FOLDER);
  // Not every file system has unnamed files, so programs expect this error.
  if (is_stored && (flags & O_TMPFILE) == O_TMPFILE) return finish(thread, -EOPNOTSUPP);
  if (is_stored && is_new && is_disk_full) return deny_space(thread);
  SCOPED_FD fd = borrow_descriptor(thread, perform_change(thread, path));
  if (fd < 0) return DONE;
  struct stat status;
  Inode *inode = identify_anew(fd, &status);
  if (inode->kind == OUTPUT && S_ISREG(status.st_mode)) report_opened_output(inode);
  if (is_new || (flags & O_TRUNC && inode->reserved > 0)) report_inode(path, 0);
  if (is_new) report_scratch_file(path);
  if (is_new) mark_parent_changed(path);
  if (is_new || flags & O_TRUNC) mark_changed(inode, fd);
  if (inode->kind == STORED && flags & O_TRUNC) {
    send_frame("truncate %d 0", inode->number);
    forget_pages(inode, 0, LONG_MAX);
  }
  return DONE;
}

Outcome open_file(Thread *thread, const long *args) {
  if (thread->progress.has_waited) return await_other_end(thread);
  char path[PATH_MAX];
  int path_index = thread->call.number == SYS_openat;
  int flags = thread->call.number == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : (int)args[path_index + 1];
  long folder = path_index == 0 ? AT_FDCWD : args[0];
  if (!read_path(thread, folder, args[path_index], path)) return RUN;
  if (replace_machine_file(path)) {
    perform_instead(thread, with_argument(thread, path_index, SHARED_PAGE_ADDRESS + offsetof(SharedPage, path)));
    return DONE;
  }
  // This would be the user's terminal. Programs fall back on stdin.
  if (settings.has_terminal && equals(path, "/dev/tty")) return finish(thread, -ENXIO);
  report_if_hidden(path);
  if (is_hidden_in_proc(path)) return finish(thread, -ENOENT);
  if (!(flags & O_PATH) && is_named_pipe(path)) return open_named_pipe(thread, path, path_index, flags);
  if ((flags & O_ACCMODE) != O_WRONLY && !(flags & (O_TRUNC | O_EXCL))) refuse_lost_file(thread, folder, args[path_index]);
  bool may_change = flags & (O_ACCMODE | O_CREAT | O_TRUNC) && !(flags & O_PATH);
  return may_change ? open_for_writing(thread, path, flags) : RUN;
}
