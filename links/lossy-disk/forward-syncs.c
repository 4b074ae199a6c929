// Runs a program, and reports its calls of sync and syncfs to the lossy disk: forward-syncs FOLDER PROGRAM [ARGUMENT...]
//
// Linux does not pass these calls on to an unprivileged FUSE file system. A seccomp filter catches them instead, which also
// works for static binaries. The process that handles them ends with the member's PID namespace.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

// The handler inherits the filter, so it marks its own syncfs with this value in an unused argument.
#define OWN_CALL 0x746f7563
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))

// Returns the descriptor that receives the calls, or -1.
static int install_filter(void) {
  struct sock_filter steps[] = {
      // A 32-bit program numbers its calls differently.
      LOAD(arch),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, __AUDIT_ARCH_64BIT, 0, 6),
      LOAD(nr),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sync, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_syncfs, 0, 3),
      LOAD(args[1]),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_CALL, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = {.len = sizeof steps / sizeof *steps, .filter = steps};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
}

// A descriptor that may not be inspected counts as the disk's, so that a correct program loses nothing.
static int covers_disk(const struct seccomp_notif *call, int disk) {
  if (call->data.nr == SYS_sync) return 1;
  char path[64];
  struct stat given, own;
  snprintf(path, sizeof path, "/proc/%u/fd/%d", call->pid, (int)call->data.args[0]);
  if (stat(path, &given) < 0 || fstat(disk, &own) < 0) return errno != ENOENT;
  return given.st_dev == own.st_dev;
}

static void handle_calls(int listener, const char *folder) {
  // A server may sync while it handles the signal that stops the member.
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, nullptr);
  int disk = open(folder, O_DIRECTORY);
  for (;;) {
    struct seccomp_notif call = {0};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) < 0) {
      if (errno == EINTR || errno == ENOENT) continue;
      _exit(1);
    }
    struct seccomp_notif_resp reply = {.id = call.id};
    if (!covers_disk(&call, disk)) reply.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    // The real call writes back the pages of memory maps.
    else if (syscall(SYS_syncfs, disk, OWN_CALL) < 0 || fsetxattr(disk, "user.touchstone.sync", "", 0, 0) < 0)
      reply.error = -errno;
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &reply);
  }
}

int main(int argc, char **argv) {
  if (argc < 3) return 2;
  int listener = install_filter();
  if (listener < 0) perror("touchstone: sync and syncfs will not make writes durable, because seccomp is unavailable");
  else if (fork() == 0) handle_calls(listener, argv[1]);
  execv(argv[2], argv + 2);
  perror(argv[2]);
  return 127;
}
