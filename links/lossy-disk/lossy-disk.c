// A FUSE file system that can forget the writes that were not synced: lossy-disk FOLDER
//
// It mounts itself over FOLDER and passes every call on to the files beneath. For each page that is written, it keeps the
// old bytes until the file is synced. Creating, renaming, truncating and removing are durable at once.
//
// Each byte on stdin is a command. 'd' is a power loss: a file that was never synced loses all its writes, and any other keeps
// a random subset of its pages or sectors, and its old or its new length. 's' ends the first start.
//
// One line on stdout confirms the mount, and one each command. It has the number of bytes written since the first start.
// The program ends with stdin.
#define FUSE_USE_VERSION 31
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fuse.h>
#include <fuse_lowlevel.h>
#include <poll.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

enum { PAGE_BYTES = 4096, SECTOR_BYTES = 512 };

// A page as it was at the last sync.
struct undo {
  off_t offset;
  struct undo *earlier;
  char *bytes;  // nullptr if it lay beyond the end of the file.
};

// A file with unsynced writes.
struct dirty {
  struct dirty *next;
  ino_t inode;
  int fd;
  off_t synced_size;
  struct undo *latest;
  void *by_offset;
};

static struct dirty *dirty_files;
static int root;
static unsigned long long written_bytes;
// The numbers of the files that have been synced.
static void *synced_inodes;

// A handle is a descriptor, plus this bit if the file was opened with O_SYNC or O_DSYNC.
#define SYNCHRONOUS (1ULL << 32)

static int fd_of(struct fuse_file_info *file) { return (int)(file->fh & ~SYNCHRONOUS); }
static int result_of(long result) { return result < 0 ? -errno : (int)result; }

// libfuse renames a file that is unlinked while it is open, and removes it when it is closed.
static int is_unlinked(const char *name) { return strncmp(name, ".fuse_hidden", strlen(".fuse_hidden")) == 0; }

// Unlinked files are kept in the root, so that their folders can be removed. Their names are unique.
static const char *relative(const char *path) {
  const char *name = strrchr(path, '/') + 1;
  if (is_unlinked(name)) return name;
  return path[1] ? path + 1 : ".";
}

static void fail(const char *what) {
  perror(what);
  exit(1);
}

// Returns the link that points to a file's entry, or the null link at the end of the list.
static struct dirty **find_dirty(ino_t inode) {
  struct dirty **link = &dirty_files;
  while (*link && (*link)->inode != inode) link = &(*link)->next;
  return link;
}

// The keys of `synced_inodes` are the numbers themselves.
static int compare_numbers(const void *a, const void *b) { return ((size_t)a > (size_t)b) - ((size_t)a < (size_t)b); }

static int compare_offsets(const void *a, const void *b) {
  return compare_numbers((void *)((const struct undo *)a)->offset, (void *)((const struct undo *)b)->offset);
}

static void free_undo(void *undo) {
  free(((struct undo *)undo)->bytes);
  free(undo);
}

static void discard_pages(const struct dirty *file) {
  static const char zeros[PAGE_BYTES];
  int is_torn = tfind((void *)file->inode, &synced_inodes, compare_numbers) && random() % 4 != 0;
  off_t size = is_torn && random() % 4 != 0 ? lseek(file->fd, 0, SEEK_END) : file->synced_size;
  int unit = random() % 2 == 0 ? PAGE_BYTES : SECTOR_BYTES;
  for (const struct undo *undo = file->latest; undo; undo = undo->earlier)
    for (int at = 0; at < PAGE_BYTES && undo->offset + at < size; at += unit) {
      if (is_torn && random() % 2 == 0) continue;
      if (pwrite(file->fd, (undo->bytes ? undo->bytes : zeros) + at, unit, undo->offset + at) != unit) fail("undo a write");
    }
  if (ftruncate(file->fd, size) < 0) fail("undo an append");
}

// Removes an entry from the list, after a power loss if `discard` is set.
static void settle(struct dirty **link, int discard) {
  struct dirty *file = *link;
  if (discard) discard_pages(file);
  tdestroy(file->by_offset, free_undo);
  close(file->fd);
  *link = file->next;
  free(file);
}

static void note_sync(ino_t inode) {
  if (!tsearch((void *)inode, &synced_inodes, compare_numbers)) fail("tsearch");
}

// A truncation keeps the writes too, but does not show that the program syncs the file.
static int keep_writes(int fd, int is_sync) {
  struct stat status;
  if (fstat(fd, &status) < 0) return -errno;
  if (is_sync) note_sync(status.st_ino);
  struct dirty **link = find_dirty(status.st_ino);
  if (*link) settle(link, 0);
  return 0;
}

static void remember_page(struct dirty *file, off_t offset) {
  if (tfind(&(struct undo){.offset = offset}, &file->by_offset, compare_offsets)) return;
  struct undo *undo = malloc(sizeof *undo);
  if (!undo) fail("malloc");
  *undo = (struct undo){.offset = offset, .earlier = file->latest};
  file->latest = undo;
  if (!tsearch(undo, &file->by_offset, compare_offsets)) fail("tsearch");
  if (offset >= file->synced_size) return;
  if (!(undo->bytes = calloc(1, PAGE_BYTES))) fail("calloc");
  if (pread(file->fd, undo->bytes, PAGE_BYTES, offset) < 0) fail("pread");
}

static void remember_write(int fd, size_t size, off_t offset) {
  struct stat status;
  if (fstat(fd, &status) < 0) fail("fstat");
  struct dirty **link = find_dirty(status.st_ino);
  if (!*link) {
    if (!(*link = malloc(sizeof **link))) fail("malloc");
    **link = (struct dirty){.inode = status.st_ino, .fd = dup(fd), .synced_size = status.st_size};
    if ((*link)->fd < 0) fail("dup");
  }
  for (off_t at = offset - offset % PAGE_BYTES; at < offset + (off_t)size; at += PAGE_BYTES) remember_page(*link, at);
}

static int on_write(const char *path, const char *data, size_t size, off_t offset, struct fuse_file_info *file) {
  written_bytes += size;
  if (file->fh & SYNCHRONOUS) keep_writes(fd_of(file), 1);
  else remember_write(fd_of(file), size, offset);
  return result_of(pwrite(fd_of(file), data, size, offset));
}

static int on_fsync(const char *path, int data_only, struct fuse_file_info *file) { return keep_writes(fd_of(file), 1); }

// The calls for extended attributes have no variant that is relative to a folder.
static const char *absolute(const char *path) {
  static char result[PATH_MAX + 32];
  snprintf(result, sizeof result, "/proc/self/fd/%d/%s", root, relative(path));
  return result;
}

// forward-syncs.c reports sync and syncfs by setting an attribute.
static int on_setxattr(const char *path, const char *name, const char *value, size_t size, int flags) {
  if (strcmp(name, "user.touchstone.sync") != 0) return result_of(lsetxattr(absolute(path), name, value, size, flags));
  while (dirty_files) {
    note_sync(dirty_files->inode);
    settle(&dirty_files, 0);
  }
  return 0;
}

static int on_create(const char *path, mode_t mode, struct fuse_file_info *file) {
  // Undoing a write needs to read the file, and O_APPEND would ignore the offsets.
  int is_reader = (file->flags & O_ACCMODE) == O_RDONLY;
  int flags = (file->flags & (O_CREAT | O_EXCL | O_TRUNC)) | (is_reader ? O_RDONLY : O_RDWR);
  int fd = openat(root, relative(path), flags, mode);
  if (fd < 0) return -errno;
  struct stat status;
  // A new file may have the number of a removed one.
  if (flags & O_CREAT && fstat(fd, &status) == 0) tdelete((void *)status.st_ino, &synced_inodes, compare_numbers);
  if (flags & O_TRUNC) keep_writes(fd, 0);
  file->fh = fd | (file->flags & O_DSYNC ? SYNCHRONOUS : 0);
  return 0;
}

static int on_open(const char *path, struct fuse_file_info *file) { return on_create(path, 0, file); }

static int on_truncate(const char *path, off_t size, struct fuse_file_info *file) {
  int fd = file ? dup(fd_of(file)) : openat(root, relative(path), O_RDWR);
  if (fd < 0) return -errno;
  if (size < lseek(fd, 0, SEEK_END)) keep_writes(fd, 0);
  int result = result_of(ftruncate(fd, size));
  close(fd);
  return result;
}

static int on_fallocate(const char *path, int mode, off_t offset, off_t length, struct fuse_file_info *file) {
  // Other modes change data, which could not be undone.
  return mode & ~FALLOC_FL_KEEP_SIZE ? -EOPNOTSUPP : result_of(fallocate(fd_of(file), mode, offset, length));
}

static int on_readdir(const char *path, void *out, fuse_fill_dir_t fill, off_t offset, struct fuse_file_info *file,
                      enum fuse_readdir_flags flags) {
  DIR *folder = fdopendir(dup(fd_of(file)));
  if (!folder) return -errno;
  rewinddir(folder);
  for (struct dirent *entry; (entry = readdir(folder));) {
    struct stat status = {.st_ino = entry->d_ino, .st_mode = DTTOIF(entry->d_type)};
    if (!is_unlinked(entry->d_name)) fill(out, entry->d_name, &status, 0, 0);
  }
  return closedir(folder);
}

// The remaining calls are passed on unchanged.

static int on_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
  return result_of(file ? fstat(fd_of(file), status) : fstatat(root, relative(path), status, AT_SYMLINK_NOFOLLOW));
}
static int on_read(const char *path, char *data, size_t size, off_t offset, struct fuse_file_info *file) {
  return result_of(pread(fd_of(file), data, size, offset));
}
static int on_readlink(const char *path, char *target, size_t size) {
  ssize_t length = readlinkat(root, relative(path), target, size - 1);
  if (length < 0) return -errno;
  target[length] = '\0';
  return 0;
}
static int on_chmod(const char *path, mode_t mode, struct fuse_file_info *file) {
  return result_of(file ? fchmod(fd_of(file), mode) : fchmodat(root, relative(path), mode, 0));
}
static int on_chown(const char *path, uid_t user, gid_t group, struct fuse_file_info *file) {
  return result_of(file ? fchown(fd_of(file), user, group) : fchownat(root, relative(path), user, group, 0));
}
static int on_utimens(const char *path, const struct timespec times[2], struct fuse_file_info *file) {
  return result_of(file ? futimens(fd_of(file), times) : utimensat(root, relative(path), times, AT_SYMLINK_NOFOLLOW));
}
static int on_rename(const char *from, const char *to, unsigned flags) {
  return result_of(renameat2(root, relative(from), root, relative(to), flags));
}
static int on_link(const char *from, const char *to) { return result_of(linkat(root, relative(from), root, relative(to), 0)); }
static int on_mknod(const char *path, mode_t mode, dev_t device) {
  return result_of(mknodat(root, relative(path), mode, device));
}
static int on_symlink(const char *target, const char *path) { return result_of(symlinkat(target, root, relative(path))); }
static int on_mkdir(const char *path, mode_t mode) { return result_of(mkdirat(root, relative(path), mode)); }
static int on_unlink(const char *path) { return result_of(unlinkat(root, relative(path), 0)); }
static int on_rmdir(const char *path) { return result_of(unlinkat(root, relative(path), AT_REMOVEDIR)); }
static int on_getxattr(const char *path, const char *name, char *value, size_t size) {
  return result_of(lgetxattr(absolute(path), name, value, size));
}
static int on_listxattr(const char *path, char *names, size_t size) { return result_of(llistxattr(absolute(path), names, size)); }
static int on_removexattr(const char *path, const char *name) { return result_of(lremovexattr(absolute(path), name)); }
static int on_statfs(const char *path, struct statvfs *status) { return result_of(fstatvfs(root, status)); }
static int on_release(const char *path, struct fuse_file_info *file) { return result_of(close(fd_of(file))); }

static void *on_init(struct fuse_conn_info *connection, struct fuse_config *config) {
  // A discard changes sizes behind the kernel's back.
  config->attr_timeout = config->entry_timeout = 0;
  config->nullpath_ok = config->use_ino = 1;
  return nullptr;
}

static const struct fuse_operations OPERATIONS = {
    .init = on_init,
    .getattr = on_getattr,
    .readlink = on_readlink,
    .mknod = on_mknod,
    .mkdir = on_mkdir,
    .unlink = on_unlink,
    .rmdir = on_rmdir,
    .symlink = on_symlink,
    .rename = on_rename,
    .link = on_link,
    .chmod = on_chmod,
    .chown = on_chown,
    .open = on_open,
    .create = on_create,
    .read = on_read,
    .write = on_write,
    .fsync = on_fsync,
    .truncate = on_truncate,
    .release = on_release,
    .statfs = on_statfs,
    .opendir = on_open,
    .readdir = on_readdir,
    .utimens = on_utimens,
    .fallocate = on_fallocate,
    .releasedir = on_release,
    .setxattr = on_setxattr,
    .getxattr = on_getxattr,
    .listxattr = on_listxattr,
    .removexattr = on_removexattr,
};

static void confirm(void) {
  if (dprintf(STDOUT_FILENO, "%llu\n", written_bytes) < 0) fail("write");
}

static void run_command(char command) {
  while (command == 'd' && dirty_files) settle(&dirty_files, 1);
  if (command == 's') written_bytes = 0;
  confirm();
}

int main(int argc, char **argv) {
  if (argc != 2 || (root = open(argv[1], O_DIRECTORY)) < 0) fail("usage: lossy-disk FOLDER");
  // Each dirty file keeps a descriptor.
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  umask(0);
  srandom(time(nullptr) ^ getpid());

  struct fuse_args arguments = FUSE_ARGS_INIT(1, argv);
  struct fuse *fuse = fuse_new(&arguments, &OPERATIONS, sizeof OPERATIONS, nullptr);
  if (!fuse || fuse_mount(fuse, argv[1]) != 0) fail("mount");
  confirm();

  // One thread serves both the kernel and the commands, so the list needs no lock.
  struct fuse_session *session = fuse_get_session(fuse);
  struct pollfd inputs[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = fuse_session_fd(session), .events = POLLIN}};
  // A request can be withdrawn between poll and read, when its process is killed.
  fcntl(inputs[1].fd, F_SETFL, O_NONBLOCK);
  struct fuse_buf request = {0};
  for (;;) {
    if (poll(inputs, 2, -1) < 0) continue;
    if (inputs[0].revents) {
      char command;
      if (read(STDIN_FILENO, &command, 1) != 1) return 0;
      run_command(command);
    }
    if (inputs[1].revents) {
      int size = fuse_session_receive_buf(session, &request);
      if (size > 0) fuse_session_process_buf(session, &request);
      else if (size != -EINTR && size != -EAGAIN) return 1;
    }
  }
}
