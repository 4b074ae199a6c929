// Linux reports a failed sync once to every description of the file that was open, and to the next syncfs (fsync(2), sync(2)).
// The link tracks no descriptors, so it marks each description itself, in the signal number that only leases would use.
#include <dirent.h>

#include "files/files.h"

enum { FILE_ERROR = 1, DISK_ERROR = 2, NO_ERROR_SIGNAL = 60 };

static bool has_spread_error;

static int read_errors(int fd) { return MAX(0, fcntl(fd, F_GETSIG) - NO_ERROR_SIGNAL); }

static void write_errors(int fd, int errors) { fcntl(fd, F_SETSIG, errors == 0 ? 0 : NO_ERROR_SIGNAL + errors); }

static void mark_description(int fd, const Inode *failed) {
  struct stat status;
  if (fd < 0 || fstat(fd, &status) < 0 || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) return;
  const Inode *inode = inode_at(status.st_dev, status.st_ino);
  bool is_affected = failed ? inode == failed : inode->kind == STORED;
  write_errors(fd, read_errors(fd) | DISK_ERROR | (is_affected ? FILE_ERROR : 0));
}

static void mark_descriptions_of(const Thread *thread, const Inode *failed) {
  DIR *folder = fdopendir(open_proc_file(thread, "fd", O_RDONLY));
  if (!folder) refuse("internal", "fdopendir: %m");
  for (const struct dirent *entry; (entry = readdir(folder));) {
    SCOPED_FD fd = entry->d_name[0] == '.' ? -1 : borrow_descriptor(thread, parse_number(entry->d_name));
    mark_description(fd, failed);
  }
  closedir(folder);
}

void spread_sync_error(const Inode *failed) {
  has_spread_error = true;
  const Process *previous = nullptr;
  FOR_EACH_THREAD(thread) {
    if (thread->state == DEAD || thread->process == previous) continue;
    previous = thread->process;
    mark_descriptions_of(thread, failed);
  }
  for (const Inode *inode = changed_inodes; inode; inode = inode->next_changed)
    mark_description(descriptor_of_mapping(inode), failed);
}

bool take_sync_error(int fd, const Inode *synced) {
  int errors = has_spread_error ? read_errors(fd) : 0;
  int wanted = synced ? FILE_ERROR : DISK_ERROR;
  if (errors & wanted) write_errors(fd, errors & ~wanted);
  return errors & wanted;
}
