// Named pipes. Opening one waits until its other end is open too. See fifo(7).
//
// The simulated disk has no pipes. The simulator notes the names of those in the data folder, and they survive any crash.
#include <sys/ioctl.h>

#include "files/files.h"

// Without any, opening a file needs no look at its type.
static bool has_named_pipes;

void restore_named_pipes(void) {
  for (int i = 0; i < settings.pipes.count; i++) {
    char *path;
    mode_t mode = strtoul(settings.pipes.items[i], &path, 10);
    // A power loss may have removed its folder.
    if (mkfifo(path + 1, 0) == 0) MUST(chmod(path + 1, mode));
    has_named_pipes = true;
  }
}

void report_named_pipe(const char *path) {
  struct stat status;
  has_named_pipes = true;
  bool exists = lstat(path, &status) == 0 && S_ISFIFO(status.st_mode);
  if (path_within(path, DATA_FOLDER)) send_payload(path, (long)strlen(path), "pipe %u", exists ? status.st_mode : 0);
}

bool is_named_pipe(const char *path) {
  struct stat status;
  if (!has_named_pipes || stat(path, &status) < 0 || !S_ISFIFO(status.st_mode)) return false;
  // A path such as /dev/stdin leads to a pipe without a name, whose opening never waits.
  char resolved[PATH_MAX];
  return realpath(path, resolved) != nullptr;
}

static int access_mode_of(int fd) { return fcntl(fd, F_GETFL) & O_ACCMODE; }

static bool has_other_end(int fd) {
  // A pipe without a reader has an error.
  if (access_mode_of(fd) != O_RDONLY) return !is_ready(fd, 0);
  int unread = 0;
  char byte;
  // An empty pipe without a writer is at its end.
  return ioctl(fd, FIONREAD, &unread) < 0 || unread > 0 || read(fd, &byte, 1) < 0;
}

// A thread that waits for the other end has its descriptor already, in `progress.transferred`.
static bool is_opening_pipe(const Thread *thread) {
  long call = thread->call.number;
  return thread->progress.is_open && thread->progress.has_waited && (call == SYS_open || call == SYS_openat || call == SYS_creat);
}

// They go on even if this end is closed before they run.
static void release_other_ends(int fd) {
  struct stat status;
  const Inode *pipe = identify_anew(fd, &status);
  FOR_EACH_THREAD(thread) {
    if (!is_opening_pipe(thread)) continue;
    SCOPED_FD other = borrow_descriptor(thread, thread->progress.transferred);
    if (identify(other, &status) != pipe || access_mode_of(other) == access_mode_of(fd)) continue;
    thread->progress.is_woken = true;
    thread->state = READY;
  }
}

static long open_without_waiting(Thread *thread, const char *path, int path_index, int flags) {
  // A writer that waits counts as a writer. The kernel accepts it at once only while there is a reader.
  SCOPED_FD reader = (flags & (O_ACCMODE | O_NONBLOCK)) == O_WRONLY ? open(path, O_RDONLY | O_NONBLOCK) : -1;
  Syscall call = with_argument(thread, path_index + 1, flags | O_NONBLOCK);
  if (call.number == SYS_creat) call.number = SYS_open;
  return perform_instead(thread, call);
}

Outcome open_named_pipe(Thread *thread, const char *path, int path_index, int flags) {
  long number = open_without_waiting(thread, path, path_index, flags);
  SCOPED_FD fd = borrow_descriptor(thread, number);
  if (fd < 0) return DONE;
  release_other_ends(fd);
  if (flags & O_NONBLOCK) return DONE;
  thread->progress.transferred = number;
  thread->progress.is_woken = has_other_end(fd);
  MUST(fcntl(fd, F_SETFL, flags));
  return await_other_end(thread);
}

Outcome await_other_end(Thread *thread) {
  long number = thread->progress.transferred;
  if (thread->progress.is_woken) return finish(thread, number);
  if (is_signaled(thread, 0)) perform_instead(thread, (Syscall){SYS_close, {number}});
  return park(thread, (Wait){.state = WAITING});
}
