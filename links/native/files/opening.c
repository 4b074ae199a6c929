// Opens files. Those that describe the host are replaced or hidden.
#include "files/files.h"

// What is the same in every run, under /proc/self and under /proc.
static const char *const STEADY_PROCESS_FILES[] = {"/fd", "/maps", "/exe", "/cwd", "/cmdline", "/comm", "/environ"};
static const char *const STEADY_KERNEL_FILES[] = {
    "/sys/net", "/sys/vm/overcommit_memory", "/sys/kernel/hostname", "/sys/kernel/osrelease", "/net/if_inet6", "/version"};

// Skips a component that names a process or thread. Returns NULL if there is none.
static const char *skip_process(const char *path) {
  const char *rest = path_within(path, "/self");
  if (!rest) rest = path_within(path, "/thread-self");
  size_t digits = *path == '/' ? strspn(path + 1, "0123456789") : 0;
  return digits > 0 ? path + 1 + digits : rest;
}

// Returns what follows the process and thread in a path under /proc, or NULL if it is not about a process.
static const char *find_process_file(const char *path) {
  const char *rest = path_within(path, "/proc");
  if (rest) rest = skip_process(rest);
  const char *task = rest ? path_within(rest, "/task") : NULL;
  if (!task) return rest;
  return *task == '\0' ? task : skip_process(task);
}

static bool is_within_any(const char *path, const char *const *folders, int count) {
  for (int i = 0; i < count; i++)
    if (path_within(path, folders[i])) return true;
  return *path == '\0';
}

static bool is_hidden(const char *path) {
  const char *rest = find_process_file(path);
  if (rest) return !is_within_any(rest, STEADY_PROCESS_FILES, COUNT_OF(STEADY_PROCESS_FILES));
  rest = path_within(path, "/proc");
  return rest && !is_within_any(rest, STEADY_KERNEL_FILES, COUNT_OF(STEADY_KERNEL_FILES));
}

static int find_fixed_file(const char *path) {
  const char *wanted = find_process_file(path);
  for (int i = 0; i < settings.files.count; i++) {
    const char *fixed = wanted ? find_process_file(settings.files.items[i]) : settings.files.items[i];
    if (fixed && equals(fixed, wanted ? wanted : path)) return i;
  }
  return -1;
}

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
  char path[PATH_MAX];
  int path_index = thread->call.number == SYS_openat;
  int flags = thread->call.number == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : (int)args[path_index + 1];
  long folder = path_index == 0 ? AT_FDCWD : args[0];
  if (!read_path(thread, folder, args[path_index], path)) return RUN;
  int fixed = find_fixed_file(path);
  if (fixed >= 0) {
    snprintf(shared->path, sizeof shared->path, LINK_FOLDER "/file-%d", fixed);
    perform_instead(thread, with_argument(thread, path_index, SHARED_PAGE_ADDRESS + offsetof(SharedPage, path)));
    return DONE;
  }
  // This would be the user's terminal. Programs fall back on stdin.
  if (settings.has_terminal && equals(path, "/dev/tty")) return finish(thread, -ENXIO);
  if (is_hidden(path)) return finish(thread, -ENOENT);
  if ((flags & O_ACCMODE) != O_WRONLY && !(flags & (O_TRUNC | O_EXCL))) refuse_lost_file(thread, folder, args[path_index]);
  bool may_change = flags & (O_ACCMODE | O_CREAT | O_TRUNC) && !(flags & O_PATH);
  return may_change ? open_for_writing(thread, path, flags) : RUN;
}
