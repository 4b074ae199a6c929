// Calls that libraries make while they are loaded. Ending the start-up there would leave most of the loading to every run.
#include <sys/socket.h>

#include "startup/startup.h"

// Such as libselinux's file system, or the socket of nscd, which glibc tries before it looks up a user.
static bool is_absent_from_host(const char *path) {
  return path[0] == '/' && !path_within(path, DATA_FOLDER) && !path_within(path, "/proc") && access(path, F_OK) < 0;
}

static bool has_simulated_socket(const Thread *thread, long fd) {
  SCOPED_FD copy = borrow_descriptor(thread, fd);
  return socket_of(copy) != nullptr;
}

// Others read a terminal or an event file during the run.
static bool writes_to_log(const Thread *thread, long fd) {
  struct stat status;
  SCOPED_FD copy = borrow_descriptor(thread, fd);
  const Inode *inode = identify(copy, &status);
  return inode && inode->kind == OUTPUT && !inode->is_terminal && !S_ISREG(status.st_mode);
}

bool is_harmless_call(const Thread *thread, const long *args) {
  char path[PATH_MAX];
  switch (thread->call.number) {
    case SYS_write:
    case SYS_writev: return writes_to_log(thread, args[0]);
    case SYS_statfs: return read_path(thread, AT_FDCWD, args[0], path) && is_absent_from_host(path);
    case SYS_connect: return read_socket_path(thread, args[1], args[2], path) && is_absent_from_host(path);
    case SYS_socket: return (int)args[0] == AF_UNIX || (int)args[0] == AF_INET || (int)args[0] == AF_INET6;
    // urllib3 finds out in this way whether IPv6 works.
    case SYS_bind: return binds_any_loopback_port(thread, args);
    // Python asks for the family of each end of a pair.
    case SYS_getsockname:
    case SYS_getsockopt: return !has_simulated_socket(thread, args[0]);
    default: return false;
  }
}
