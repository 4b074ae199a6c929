// Removes from stat and statfs what differs between hosts and runs: numbers of inodes, real times and free space.
#include <linux/magic.h>
#include <sys/statfs.h>

#include "files/files.h"

enum { BLOCK_BYTES = 4096, SECTOR_BYTES = 512, DISK_BLOCKS = 1 << 26 };
#define DAY (86400 * SECOND)

static long real_start;
static dev_t data_device;
static dev_t memory_device;

static long to_ns(struct timespec time) { return MIN(time.tv_sec, UINT_MAX) * SECOND + time.tv_nsec; }

void start_file_times(void) {
  struct stat status;
  // The link has just created this folder.
  MUST(stat("/run/tmp", &status));
  real_start = to_ns(status.st_mtim) - 20 * MILLISECOND;
  MUST(stat(DATA_FOLDER, &status));
  data_device = status.st_dev;
  MUST(stat("/dev/shm", &status));
  memory_device = status.st_dev;
}

// The simulated date may be today's. A time that the kernel has set is also that of the last change of status.
static bool has_simulated_time(const struct stat *status) {
  long time = to_ns(status->st_mtim);
  return time >= settings.epoch && time <= read_clock(shared, CLOCK_REALTIME) && time != to_ns(status->st_ctim);
}

// The host's files keep their times, with which caches of compiled code are validated.
static bool has_real_time(const struct stat *status) {
  long age = has_simulated_time(status) ? DAY : real_start - to_ns(status->st_mtim);
  // A store through a memory map may have given a file the real time in an earlier incarnation.
  if (status->st_dev == data_device) return labs(age) < DAY;
  return !S_ISREG(status->st_mode) || (age <= 0 && age > -DAY);
}

static void normalize_status(struct stat *status, bool is_of_descriptor) {
  const Inode *inode = inode_at(status->st_dev, status->st_ino);
  if (has_real_time(status)) {
    // Python lists a folder again if its time has changed, as it would seem to after a snapshot.
    long unchanged =
        settings.has_startup && status->st_dev != data_device ? settings.epoch : shared->started_at + shared->wall_offset;
    long time = inode->modified_at != 0 ? inode->modified_at : unchanged;
    status->st_mtim = (struct timespec){time / SECOND, time % SECOND};
  }
  status->st_atim = status->st_ctim = status->st_mtim;
  status->st_ino = inode->number;
  // MariaDB never syncs a log that is on the device of /dev/shm.
  status->st_dev = status->st_dev == memory_device ? 2 : 1;
  if (S_ISDIR(status->st_mode)) {
    status->st_size = BLOCK_BYTES;
    status->st_nlink = MIN(status->st_nlink, 1);
  }
  status->st_blksize = BLOCK_BYTES;
  status->st_blocks = roundup(status->st_size, BLOCK_BYTES) / SECTOR_BYTES;
  // glibc then writes each line of an output file at once. By its name, the file is still a regular one.
  bool is_open_output_file = is_of_descriptor && inode->kind == OUTPUT && S_ISREG(status->st_mode);
  if (inode->is_terminal || is_open_output_file) show_as_terminal(status);
}

static bool has_empty_path(const Thread *thread, const long *args) {
  char first;
  return thread->call.number == SYS_newfstatat && (int)args[3] == AT_EMPTY_PATH && READ(thread, args[1], first) && first == '\0';
}

Outcome get_status(Thread *thread, const long *args) {
  bool has_folder = thread->call.number == SYS_newfstatat;
  long address = args[1 + has_folder];
  struct stat status;
  char path[PATH_MAX];
  // The link can inspect a descriptor by itself, which saves a stop. A path may lead elsewhere in the link.
  SCOPED_FD fd = thread->call.number == SYS_fstat || has_empty_path(thread, args) ? borrow_descriptor(thread, args[0]) : -1;
  if (fd >= 0 && syscall(SYS_fstat, fd, &status) == 0) {
    normalize_status(&status, true);
    if (is_recording) read_descriptor_path(fd, path);
    if (is_recording) record_inode_number(path, &status);
    return FINISH_WITH(thread, address, status);
  }
  if (thread->call.number != SYS_fstat) refuse_lost_file(thread, has_folder ? args[0] : AT_FDCWD, args[has_folder]);
  long result = perform(thread);
  if (result == -ENOENT && read_path(thread, has_folder ? args[0] : AT_FDCWD, args[has_folder], path)) report_if_hidden(path);
  if (result < 0 || !READ(thread, address, status)) return DONE;
  normalize_status(&status, has_folder && args[3] & AT_EMPTY_PATH);
  if (is_recording && read_path(thread, has_folder ? args[0] : AT_FDCWD, args[has_folder], path))
    record_inode_number(path, &status);
  WRITE(thread, address, status);
  return DONE;
}

// Returns the file of a successful call such as utimensat, or -1.
static int open_touched_file(const Thread *thread, const long *args, bool has_folder) {
  char path[PATH_MAX];
  if (has_folder && args[1] == 0) return borrow_descriptor(thread, args[0]);
  if (!read_path(thread, has_folder ? args[0] : AT_FDCWD, args[has_folder], path)) return -1;
  return open(path, O_RDONLY | O_NONBLOCK | (has_folder && args[3] & AT_SYMLINK_NOFOLLOW ? O_NOFOLLOW : 0));
}

// The kernel takes "now" from the real clock. Lock files and heartbeats are renewed in that way.
Outcome set_file_times(Thread *thread, const long *args) {
  bool has_folder = thread->call.number == SYS_utimensat;
  long address = args[1 + has_folder];
  struct timespec times[2];
  bool sets_now = address == 0 || (has_folder && READ(thread, address, times) && times[1].tv_nsec == UTIME_NOW);
  if (!sets_now) return RUN;
  if (perform(thread) < 0) return DONE;
  struct stat status;
  SCOPED_FD fd = open_touched_file(thread, args, has_folder);
  Inode *inode = identify(fd, &status);
  if (inode) mark_changed(inode, fd);
  return DONE;
}

Outcome get_file_system_status(Thread *thread, const long *args) {
  struct statfs status;
  if (perform(thread) < 0 || !READ(thread, args[1], status) || status.f_type == PROC_SUPER_MAGIC) return DONE;
  long free_blocks = is_disk_full ? 0 : DISK_BLOCKS / 2;
  status = (struct statfs){
      .f_type = EXT4_SUPER_MAGIC,
      .f_bsize = BLOCK_BYTES,
      .f_frsize = BLOCK_BYTES,
      .f_blocks = DISK_BLOCKS,
      .f_bfree = free_blocks,
      .f_bavail = free_blocks,
      .f_files = DISK_BLOCKS,
      .f_ffree = free_blocks,
      .f_namelen = NAME_MAX,
      .f_flags = status.f_flags,
  };
  return FINISH_WITH(thread, args[1], status);
}
