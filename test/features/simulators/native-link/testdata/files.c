#include "probe.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/vfs.h>
#include <utime.h>

PROBE(opening) {
  CALL(open, "a", O_RDONLY);
  CALL(open, BAD_ADDRESS, O_RDONLY);
  CALL(open, "", O_RDONLY);
  CALL(open, "missing/a", O_CREAT | O_WRONLY, 0644);
  long fd = TRY(creat, "a", 0644);
  CALL(write, fd, "old", 3);
  CALL(open, "a", O_CREAT | O_EXCL | O_WRONLY, 0644);
  CALL(open, "a/", O_RDONLY);
  CALL(open, ".", O_WRONLY);
  CALL(openat, BAD_FD, "a", O_RDONLY);
  TRY(open, "a", O_PATH | O_TRUNC);
  show_file("a");
  TRY(openat, open(".", O_RDONLY), "./a", O_WRONLY | O_TRUNC);
  TRY(open, "b %\n\xc3\xa9 (deleted)", O_CREAT | O_RDONLY, 0644);
  CALL(close, fd);
  CALL(close, fd);
  show_file("a");
}

PROBE(reading_and_writing) {
  int fd = create_file("a", "0123456789");
  char text[8] = "";
  struct iovec out[] = {{"ab", 2}, {"", 0}, {"c", 1}}, in[] = {{text, 2}, {text + 2, 3}};
  CALL(writev, fd, out, 3);
  CALL(pwrite64, fd, "X", 1, 16);
  CALL(pwritev, fd, out, 3, 1);
  CALL(pwritev2, fd, out, 1, -1L);
  CALL(pwrite64, open("a", O_WRONLY | O_APPEND | O_SYNC), "end", 3, 0);
  CALL(write, fd, "", 0);
  CALL(write, fd, BAD_ADDRESS, 1);
  CALL(write, BAD_FD, "x", 1);
  CALL(write, open("a", O_RDONLY), "x", 1);
  CALL(writev, fd, BAD_ADDRESS, 1);
  CALL(writev, fd, out, 5000);
  CALL(pwrite64, fd, "x", 1, -1L);
  CALL(lseek, fd, 0, SEEK_SET);
  CALL(read, fd, text, 2);
  CALL(readv, fd, in, 2);
  CALL(pread64, fd, text, 7, 100);
  CALL(preadv, fd, in, 2, 4);
  CALL(preadv2, fd, in, 2, -1L);
  CALL(read, fd, BAD_ADDRESS, 1);
  CALL(read, BAD_FD, text, 1);
  SHOW_TEXT(text);
  show_file("a");
}

PROBE(shared_descriptors) {
  int fd = create_file("a", "0");
  CALL(write, TRY(dup, fd), "1", 1);
  CALL(write, TRY(dup2, fd, 20), "2", 1);
  CALL(write, TRY(dup3, fd, 1, O_CLOEXEC), "3", 1);
  CALL(write, TRY(fcntl, fd, F_DUPFD, 30), "4", 1);
  LATER(write(fd, "5", 1));
  wait(NULL);
  CALL(fcntl, fd, F_SETFL, O_APPEND);
  CALL(pwrite64, fd, "6", 1, 0);
  CALL(write, open("/proc/self/fd/20", O_WRONLY), "x", 1);
  CALL(truncate, "/proc/self/fd/20", 6);
  dup2(open(".", O_RDONLY), 21);
  CALL(mkdir, "/dev/fd/21/d", 0755);
  CALL(close_range, 20, 30);
  CALL(write, 20, "7", 1);
  show_file("a");
}

PROBE(resizing) {
  int fd = create_file("a", "0123456789");
  CALL(ftruncate, fd, 8);
  CALL(ftruncate, fd, -1L);
  CALL(truncate, "a", 9);
  CALL(truncate, "missing", 0);
  CALL(truncate, ".", 0);
  CALL(fallocate, fd, 0, 0, 12);
  CALL(fallocate, fd, 0, 0, 2);
  CALL(fallocate, fd, FALLOC_FL_KEEP_SIZE, 0, 100);
  CALL(fallocate, fd, 0, 0, 0);
  CALL(fallocate, fd, 0, -1L, 1);
  CALL(fallocate, open("a", O_RDONLY), 0, 0, 100);
  show_file("a");
  CALL(pwrite64, fd, "far", 3, 10000000000);
  show_file("a");
}

PROBE(syncing) {
  int fd = create_file("a", "x"), ends[2];
  pipe(ends);
  CALL(fsync, fd);
  CALL(fdatasync, fd);
  CALL(fsync, open(".", O_RDONLY));
  CALL(fsync, BAD_FD);
  CALL(fsync, ends[0]);
  CALL(fsync, open("a", O_PATH));
  CALL(sync_file_range, fd, 0, 0, SYNC_FILE_RANGE_WRITE);
  CALL(syncfs, BAD_FD);
}

PROBE(naming) {
  CALL(mkdir, "d/", 0700);
  CALL(mkdir, "d", 0700);
  int folder = open("d", O_RDONLY), fd = create_file("a", "1");
  CALL(mkdirat, folder, "../d//e", 0755);
  CALL(rename, "a", "d/b");
  CALL(rename, "a", "b");
  CALL(rename, "d/", "moved/");
  CALL(rename, "moved", "moved/e/f");
  CALL(renameat, folder, "b", folder, "b");
  int replaced = create_file("c", "2");
  CALL(renameat2, folder, "b", AT_FDCWD, "c", RENAME_NOREPLACE);
  CALL(renameat, folder, "b", AT_FDCWD, "c");
  CALL(write, fd, "3", 1);
  CALL(write, replaced, "4", 1);
  CALL(fsync, replaced);
  CALL(rmdir, "moved");
  CALL(unlink, "moved");
  CALL(unlink, BAD_ADDRESS);
  CALL(unlinkat, folder, "e", AT_REMOVEDIR);
  CALL(rmdir, "moved/");
  CALL(fsync, folder);
  show_file("c");
}

PROBE(linking) {
  char target[16] = "";
  int fd = create_file("a", "1");
  mkdir("d", 0755);
  CALL(link, "a", "b");
  CALL(link, "a", "b");
  CALL(link, "d", "e");
  CALL(rename, "a", "b");
  CALL(unlink, "a");
  CALL(write, fd, "2", 1);
  CALL(symlink, "d", "to-folder");
  CALL(symlink, "d", "b");
  CALL(symlinkat, "to-folder/new", AT_FDCWD, "dangling");
  create_file("dangling", "3");
  CALL(linkat, AT_FDCWD, "dangling", AT_FDCWD, "followed", AT_SYMLINK_FOLLOW);
  CALL(linkat, AT_FDCWD, "dangling", AT_FDCWD, "unfollowed", 0);
  CALL(truncate, "dangling", 2);
  CALL(rename, "to-folder/new", "to-folder/newer");
  CALL(readlink, "dangling", target, 15);
  CALL(readlinkat, AT_FDCWD, "b", target, 15);
  CALL(unlink, "to-folder");
  SHOW_TEXT(target);
  show_file("b");
  show_file("followed");
}

PROBE(attributes) {
  struct stat first, second;
  struct statfs system;
  int fd = create_file("a", "123");
  symlink("a", "s");
  CALL(chmod, "a", 0600);
  CALL(fchmod, fd, 0640);
  CALL(fchmodat, AT_FDCWD, "missing", 0600);
  CALL(stat, "s", &first);
  CALL(fstat, fd, &second);
  SHOW(first.st_ino == second.st_ino && first.st_dev == second.st_dev && first.st_uid == getuid());
  SHOW(first.st_mode);
  SHOW(labs(first.st_mtime - time(NULL)) < 3600);
  CALL(lstat, "s", &second);
  SHOW(first.st_ino == second.st_ino);
  CALL(newfstatat, fd, "", &first, AT_EMPTY_PATH);
  CALL(stat, "missing", &first);
  CALL(fstat, fd, BAD_ADDRESS);
  CALL(access, "a", R_OK);
  CALL(faccessat, AT_FDCWD, "missing", F_OK);
  CALL(faccessat2, AT_FDCWD, "a", X_OK);
  CALL(statfs, ".", &system);
  CALL(fstatfs, fd, &system);
  CALL(statfs, "missing", &system);
  SHOW(system.f_bavail > 0);
}

static void show_time(void) {
  struct stat status;
  stat("a", &status);
  if (labs(status.st_mtime - time(NULL)) < 3600) SHOW_TEXT("now");
  else SHOW(status.st_mtime);
}

PROBE(file_times) {
  int fd = create_file("a", "");
  struct timespec times[] = {{1, 0}, {2, 0}}, omitted[] = {{0, UTIME_NOW}, {0, UTIME_OMIT}};
  CALL(utimensat, AT_FDCWD, "a", times);
  CALL(utimensat, fd, NULL, omitted);
  show_time();
  CALL(utimensat, fd, NULL, NULL);
  show_time();
  CALL(utimes, "a", times);
  show_time();
  CALL(utime, "a", NULL);
  show_time();
  CALL(utime, "a", &(struct utimbuf){3, 4});
  show_time();
  CALL(write, fd, "x", 1);
  show_time();
  CALL(utimensat, AT_FDCWD, "missing", NULL);
}

PROBE(touching) {
  struct stat before, after;
  fstat(create_file("a", ""), &before);
  usleep(50000);
  CALL(utimensat, AT_FDCWD, "a", NULL);
  stat("a", &after);
  SHOW(memcmp(&before.st_mtim, &after.st_mtim, sizeof after.st_mtim) != 0);
}

PROBE(listing) {
  char bytes[64];
  for (int i = 0; i < 20; i++) close(create_file((char[]){(char)('a' + i * 7 % 20), 0}, ""));
  int folder = open(".", O_RDONLY), removed = 0;
  CALL(getdents64, folder, bytes, 1);
  CALL(getdents64, BAD_FD, bytes, sizeof bytes);
  CALL(getdents64, open("a", O_RDONLY), bytes, sizeof bytes);
  // Removing entries must not make a listing skip others.
  struct dirent64 entry;
  while (syscall(SYS_getdents64, folder, &entry, 24) > 0) removed += unlink(entry.d_name) == 0;
  SHOW(removed);
  lseek(folder, 0, SEEK_SET);
  CALL(getdents64, folder, bytes, sizeof bytes);
}

PROBE(copying) {
  int from = create_file("a", "0123456789"), to = create_file("b", "x");
  off_t offset = 2;
  CALL(sendfile, to, from, &offset, 3);
  SHOW(offset);
  lseek(from, 8, SEEK_SET);
  CALL(sendfile, to, from, NULL, 100);
  CALL(sendfile, to, BAD_FD, NULL, 1);
  CALL(sendfile, to, from, BAD_ADDRESS, 1);
  CALL(copy_file_range, from, &offset, to, NULL, 2);
  CALL(copy_file_range, from, &offset, to, &(off_t){12}, 2);
  CALL(copy_file_range, from, &offset, to, &(off_t){-5}, 2);
  show_file("b");
}

PROBE(locking) {
  int first = create_file("a", ""), second = open("a", O_RDWR);
  struct flock lock = {.l_type = F_WRLCK}, unlock = {.l_type = F_UNLCK};
  CALL(flock, first, LOCK_EX);
  CALL(flock, second, LOCK_SH | LOCK_NB);
  CALL(flock, BAD_FD, LOCK_EX);
  LATER(flock(first, LOCK_UN));
  CALL(flock, second, LOCK_EX);
  CALL(fcntl, first, F_OFD_SETLKW, &lock);
  CALL(fcntl, second, F_SETLK, &lock);
  LATER(fcntl(first, F_OFD_SETLK, &unlock));
  CALL(fcntl, second, F_SETLKW, &lock);
  interrupt_repeatedly(0);
  CALL(flock, first, LOCK_EX);
  CALL(fcntl, first, F_OFD_SETLKW, &lock);
}

PROBE(mapping) {
  int fd = create_file("a", "0123456789");
  CALL(mmap, NULL, 4096, PROT_WRITE, MAP_SHARED, open("a", O_RDONLY));
  CALL(mmap, NULL, 4096, PROT_READ, MAP_SHARED, BAD_FD);
  char *shared = (char *)TRY(mmap, NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd);
  char *private = (char *)TRY(mmap, NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd);
  shared[0] = 'a';
  private[1] = 'b';
  CALL(msync, shared, 4096, MS_SYNC);
  CALL(msync, shared + 1, 1, MS_SYNC);
  CALL(pwrite64, fd, "c", 1, 2);
  shared[2] = '2';
  CALL(ftruncate, fd, 5);
  CALL(ftruncate, fd, 8192);
  shared[6] = '6';
  shared = (char *)TRY(mremap, shared, 4096, 8192, MREMAP_MAYMOVE);
  shared[5000] = 'd';
  CALL(mincore, shared, 4096, (char[1]){0});
  CALL(mincore, shared + 1, 1, (char[1]){0});
  CALL(munmap, shared, 8192);
  CALL(msync, shared, 4096, MS_SYNC);
  show_file("a");
}

PROBE(mapping_made_writable) {
  char *bytes = mmap(NULL, 4096, PROT_READ, MAP_SHARED, create_file("a", "012"), 0);
  CALL(mprotect, bytes, 4096, PROT_READ | PROT_WRITE);
  CALL(mprotect, bytes + 1, 4096, PROT_READ);
  LATER(bytes[1] = 'x');
  wait(NULL);
  show_file("a");
}
