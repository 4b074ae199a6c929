// These probes run only under the link. Their tests state the results.
#include "probe.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/xattr.h>
#include <termios.h>

PROBE(unknown_call) { syscall(1000); }

PROBE(full_batch) {
  int ends[2];
  socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
  recvmmsg(ends[0], (struct mmsghdr[2]){0}, 2, 0, NULL);
}

PROBE(raw_socket) { socket(AF_INET, SOCK_RAW, IPPROTO_ICMP); }

PROBE(stopping) { raise(SIGSTOP); }

PROBE(exchanging) {
  create_file("a", "1");
  create_file("b", "2");
  renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_EXCHANGE);
}

PROBE(write_flags) { pwritev2(create_file("a", ""), &(struct iovec){"x", 1}, 1, 0, RWF_APPEND); }

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

PROBE(absent_calls) {
  CALL(clone3);
  CALL(rseq);
  CALL(statx);
  CALL(openat2);
  CALL(fchmodat2);
  CALL(pkey_alloc);
  CALL(get_mempolicy);
  CALL(set_mempolicy);
  CALL(mbind);
  CALL(move_pages);
  CALL(sched_getattr);
  CALL(sched_setattr);
  CALL(name_to_handle_at);
  CALL(perf_event_open);
  CALL(userfaultfd);
  CALL(bpf);
  CALL(keyctl);
  CALL(seccomp);
  CALL(io_uring_setup);
  CALL(io_pgetevents);
  CALL(splice);
  CALL(open, ".", O_TMPFILE | O_RDWR, 0600);
  CALL(fallocate, create_file("a", "x"), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 1);
}

// On Linux, the results depend on the user's privileges and limits.
PROBE(tuning) {
  int priority = 0;
  CALL(sched_setscheduler, 0, 0, &priority);
  CALL(sched_setparam, 0, &priority);
  CALL(setpriority, 0, 0, 5);
  CALL(ioprio_set, 1);
  CALL(mlock, &priority, sizeof priority);
  CALL(mlock2, &priority, sizeof priority);
  CALL(munlock, &priority, sizeof priority);
  CALL(mlockall, MCL_CURRENT);
  CALL(munlockall);
}

PROBE(daemon) {
  if (fork() != 0) return;
  setsid();
  signal(SIGTERM, SIG_IGN);
  signal(SIGHUP, SIG_IGN);
  if (fork() == 0) sleep(600);
  _exit(0);
}

PROBE(durability) {
  const char *names[] = {"fsync", "o_dsync", "msync", "unsynced", "stored"};
  if (access("fsync", F_OK) == 0) {
    for (int i = 0; i < 5; i++) show_file(names[i]);
    return;
  }
  int fds[5];
  for (int i = 0; i < 5; i++) fds[i] = create_file(names[i], "0");
  syscall(SYS_sync);
  pwrite(fds[0], "1", 1, 0);
  fsync(fds[0]);
  write(open(names[1], O_WRONLY | O_DSYNC), "1", 1);
  char *synced = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fds[2], 0);
  char *stored = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fds[4], 0);
  *synced = '1';
  msync(synced, 1, MS_SYNC);
  pwrite(fds[3], "1", 1, 0);
  *stored = '1';
}

PROBE(disk_errors) {
  int fd = create_file("a", "01");
  sleep(2);
  CALL(pwrite64, fd, "x", 1, 1);
  CALL(ftruncate, fd, 1);
  CALL(mkdir, "a", 0755);
  CALL(creat, "missing/b", 0644);
  CALL(fsync, fd);
  CALL(write, fd, "x", 1);
  CALL(ftruncate, fd, 9);
  CALL(fallocate, fd, 0, 0, 9);
  CALL(creat, "b", 0644);
  CALL(mkdir, "b", 0755);
  CALL(link, "a", "b");
  CALL(symlink, "a", "b");
}

PROBE(shared_errors) {
  int first = create_file("a", "1"), second = open("a", O_RDWR), other = create_file("b", "");
  CALL(sync);
  write(second, "2", 1);
  CALL(fsync, first);
  sleep(2);
  CALL(fsync, first);
  CALL(fsync, open("a", O_RDWR));
  CALL(fsync, other);
  CALL(fsync, second);
  CALL(fsync, second);
  CALL(syncfs, other);
  CALL(syncfs, other);
}

PROBE(lasting_attributes) {
  char text[8] = "";
  CALL(getxattr, ".", "user.folder", text, sizeof text);
  CALL(getxattr, "b", "user.\xff", text, sizeof text);
  CALL(getxattr, "b", "user.unsynced", text, sizeof text);
  if (access("b", F_OK) == 0) return;
  int fd = create_file("a", "");
  setxattr(".", "user.folder", "1", 1, 0);
  fsetxattr(fd, "user.\xff", "2\0", 2, 0);
  rename("a", "b");
  fsync(fd);
  fsetxattr(fd, "user.unsynced", "345", 3, 0);
  fchmod(fd, 0444);
}

static void connect_to(const char *host) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(5432), .sin_addr = {inet_addr(host)}};
  CALL(connect, socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address);
}

PROBE(other_machine) { connect_to("192.0.2.1"); }

PROBE(host_service) { connect_to("127.0.0.1"); }

PROBE(other_name) { gethostbyname("db.example"); }

PROBE(terminal) {
  struct termios modes;
  struct winsize window;
  struct stat status;
  char line[16] = "";
  SHOW(isatty(0) + isatty(1) + isatty(2));
  SHOW(isatty(create_file("a", "")));
  SHOW(fstat(1, &status) == 0 && S_ISCHR(status.st_mode));
  SHOW(tcgetattr(0, &modes) == 0 && (modes.c_lflag & (ICANON | ECHO)) == ICANON);
  modes.c_lflag = 0;
  SHOW(tcsetattr(0, TCSADRAIN, &modes) + tcgetattr(1, &modes) + modes.c_lflag + tcdrain(1));
  SHOW(ioctl(1, TIOCGWINSZ, &window) + window.ws_col);
  CALL(ioctl, 0, TCGETS, BAD_ADDRESS);
  CALL(open, "/dev/tty", O_RDWR);
  CALL(read, 0, line, sizeof line);
  CALL(read, 0, line, sizeof line);
  printf("unflushed\n");
}

PROBE(output_file) {
  struct stat status;
  FILE *truncated = fopen("/run/out", "w");
  CALL(ftruncate, fileno(truncated), 0);
  fputs("first\n", truncated);
  fputs("second\n", fopen("/run/out", "a"));
  SHOW(stat("/run/out", &status) == 0 && S_ISREG(status.st_mode));
  SHOW(isatty(1));
}

static char aligned[8192] __attribute__((aligned(4096)));

// The kernel's results depend on the file system: tmpfs accepts any alignment.
PROBE(direct_io) {
  int fd = open("a", O_RDWR | O_CREAT | O_DIRECT, 0644);
  CALL(write, fd, aligned, 100);
  CALL(write, fd, aligned, 0);
  CALL(write, fd, aligned, 4096);
  CALL(pwrite64, fd, aligned, 4096, 100);
  CALL(pwritev, fd, ((struct iovec[]){{aligned, 4096}, {aligned, 7}}), 2, 0);
  CALL(pread64, fd, aligned, 100, 0);
  CALL(pread64, fd, aligned, 4096, 1);
  CALL(pread64, fd, aligned, 8192, 0);
  CALL(fcntl, fd, F_SETFL, 0);
  CALL(write, fd, aligned, 100);
  CALL(fcntl, fd, F_SETFL, O_DIRECT | O_APPEND);
  CALL(pwrite64, fd, aligned, 4096, 0);
  CALL(pread64, fd, aligned, 8192, 0);
  CALL(read, fd, aligned, 4096);
}
