// Enters the namespaces that all incarnations share, and starts a process for each incarnation.
#include <libgen.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "threads/threads.h"

// The program has this user and group on every machine. Many servers refuse to run as root.
enum { NOBODY = 65534 };

static void enter_namespaces(void) {
  char users[32];
  char groups[32];
  snprintf(users, sizeof users, "%d %u 1", NOBODY, geteuid());
  snprintf(groups, sizeof groups, "%d %u 1", NOBODY, getegid());
  require(unshare(CLONE_NEWUSER | CLONE_NEWUTS), "namespaces", "unshare");
  require(write_file("/proc/self/setgroups", "deny"), "namespaces", "setgroups");
  require(write_file("/proc/self/uid_map", users), "namespaces", "uid_map");
  require(write_file("/proc/self/gid_map", groups), "namespaces", "gid_map");
  create_interfaces();
}

static int open_vdso(void) {
  char path[PATH_MAX] = "";
  MUST(readlink("/proc/self/exe", path, sizeof path - 1));
  SCOPED_FD folder = MUST(open(dirname(path), O_PATH));
  return MUST(openat(folder, "vdso.so", O_RDONLY | O_CLOEXEC));
}

// The link holds a copy of every descriptor on which a thread waits.
static void raise_descriptor_limit(void) {
  struct rlimit limit;
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

// The program is in this process group, and may signal it.
static void block_signals(void) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
}

int main(void) {
  const char *input = getenv("TOUCHSTONE_SIM_IN");
  const char *output = getenv("TOUCHSTONE_SIM_OUT");
  if (!input || !output) {
    fputs("native-link is started by Touchstone's simulator.\n", stderr);
    return 2;
  }
  open_frames(input, output);
  open_trace();
  int vdso = open_vdso();
  raise_descriptor_limit();
  block_signals();
  enter_namespaces();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (int status = 0; status == 0; wait(&status)) {
    long flags = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWIPC | SIGCHLD;
    if (require(syscall(SYS_clone, flags, 0, 0, 0, 0), "namespaces", "clone") > 0) continue;
    // When process 1 ends, the kernel kills all others in its namespace.
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    _exit(serve_incarnation(vdso) ? 0 : 1);
  }
  _exit(1);
}
