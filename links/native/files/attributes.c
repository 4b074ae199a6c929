// Changes to extended attributes. The kernel keeps them, and the simulator restores them before each incarnation.
#include "files/files.h"

static bool removes_attribute(long call) {
  return call == SYS_removexattr || call == SYS_lremovexattr || call == SYS_fremovexattr;
}

static int open_attribute_owner(const Thread *thread, long file) {
  long call = thread->call.number;
  char path[PATH_MAX];
  if (call == SYS_fsetxattr || call == SYS_fremovexattr) return borrow_descriptor(thread, file);
  if (!read_path(thread, AT_FDCWD, file, path)) return -1;
  return open(path, O_PATH | (call == SYS_lsetxattr || call == SYS_lremovexattr ? O_NOFOLLOW : 0));
}

static void report_attribute(const Thread *thread, const Inode *inode, const char *name) {
  const long *args = thread->call.args;
  char digits[2 * XATTR_NAME_MAX + 1];
  for (long i = 0; name[i] != '\0'; i++) snprintf(digits + 2 * i, 3, "%02x", (unsigned char)name[i]);
  if (removes_attribute(thread->call.number)) send_frame("removexattr %d %s", inode->number, digits);
  else if (read_memory(thread, args[2], transfer_buffer(), args[3]))
    send_payload(transfer_buffer(), args[3], "setxattr %d %s", inode->number, digits);
}

Outcome change_attribute(Thread *thread, const long *args) {
  char name[PATH_MAX];
  char path[PATH_MAX];
  struct stat status;
  SCOPED_FD fd = open_attribute_owner(thread, args[0]);
  const Inode *inode = identify(fd, &status);
  if (!inode || !read_string(thread, args[1], name) || name[0] == '\0') return RUN;
  // Not every file system has access control lists or security labels, so programs expect this error.
  if (strncmp(name, "user.", strlen("user.")) != 0) return finish(thread, -EOPNOTSUPP);
  if (inode->kind == STORED && is_disk_full && !removes_attribute(thread->call.number)) return deny_space(thread);
  read_descriptor_path(fd, path);
  long result = perform_change(thread, path);
  // tmpfs has them only since Linux 6.6.
  if (result == -EOPNOTSUPP) send_frame("absent %s %s", name_of_call(thread->call.number), name_calling_program());
  if (result == 0 && inode->kind == STORED) report_attribute(thread, inode, name);
  return DONE;
}
