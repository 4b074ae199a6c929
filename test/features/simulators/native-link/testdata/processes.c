#include "probe.h"
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <spawn.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

static void show_child_status(void) {
  int status = -1;
  struct rusage usage;
  TRY(wait4, -1, &status, 0, &usage);
  SHOW(status & ~WCOREFLAG);
}

PROBE(children) {
  siginfo_t info;
  SHOW(TRY(set_tid_address) == gettid());
  CALL(wait4, -1);
  if (syscall(SYS_fork) == 0) CALL(exit_group, 3);
  show_child_status();
  if (syscall(SYS_clone, SIGCHLD, ZEROS) == 0) CALL(exit, 4);
  CALL(waitid, P_ALL, 0, &info, WEXITED | WNOWAIT);
  SHOW(info.si_status);
  show_child_status();
  pid_t child = fork();
  while (child == 0) pause();
  CALL(wait4, child, NULL, WNOHANG);
  CALL(waitid, P_ALL, 0, &info, 0);
  CALL(kill, child, SIGKILL);
  show_child_status();
  LATER(raise(SIGTERM));
  show_child_status();
  LATER(setrlimit(RLIMIT_CORE, &(struct rlimit){0}), __builtin_trap());
  show_child_status();
}

static char *shell[] = {"sh", "-c", "echo child >>a; exit 5", NULL};

PROBE(executing) {
  pid_t child;
  CALL(execve, "missing", shell, environ);
  LATER(CALL(execveat, AT_FDCWD, "/bin/sh", shell, environ));
  show_child_status();
  SHOW(posix_spawn(&child, "missing", NULL, NULL, shell, environ));
  SHOW(posix_spawn(&child, "/bin/sh", NULL, NULL, shell, environ));
  show_child_status();
  // SYS_vfork cannot go through syscall(), whose frame the child would overwrite.
  if (vfork() == 0) _exit(6);
  show_child_status();
  show_file("a");
}

static void *execute_shell(void *unused) {
  usleep(1000);
  execv("/bin/sh", shell);
  return unused;
}

PROBE(executing_in_a_thread) {
  pthread_t thread;
  LATER(pthread_create(&thread, NULL, execute_shell, NULL), pause());
  show_child_status();
}

static void *nap(void *unused) {
  usleep(1000);
  return unused;
}

PROBE(main_thread_ends_first) {
  pthread_t thread;
  LATER(pthread_create(&thread, NULL, nap, NULL), pthread_exit(NULL));
  show_child_status();
}

PROBE(sending_signals) {
  siginfo_t info = {.si_code = SI_QUEUE};
  count_signal(SIGUSR1, 0);
  CALL(kill, getpid(), SIGUSR1);
  CALL(kill, getpid(), 0);
  CALL(kill, getpid(), 999);
  CALL(pidfd_send_signal, TRY(pidfd_open, getpid()), SIGUSR1);
  CALL(tkill, gettid(), SIGUSR1);
  CALL(tgkill, getpid(), gettid(), SIGUSR1);
  CALL(rt_sigqueueinfo, getpid(), SIGUSR1, &info);
  CALL(rt_tgsigqueueinfo, getpid(), gettid(), SIGUSR1, &info);
  SHOW(signal_count);
  // An ignored signal interrupts nothing.
  pid_t parent = getpid();
  LATER(kill(parent, SIGWINCH));
  CALL(nanosleep, &(struct timespec){0, 20000000});
  LATER(kill(parent, SIGWINCH));
  CALL(poll, NULL, 0, 20);
}

static void *read_byte(void *fd) {
  char byte;
  int interruptions = 0;
  while (poll(&(struct pollfd){*(int *)fd, POLLIN, 0}, 1, -1) < 0) interruptions++;
  if (interruptions > signal_count) SHOW(interruptions - signal_count);
  SHOW(read(*(int *)fd, &byte, 1) == 1 ? 0 : errno);
  return NULL;
}

// Only one thread takes each signal, and the others must not notice it.
PROBE(signal_for_several_threads) {
  int ends[2];
  pthread_t threads[4];
  pipe(ends);
  count_signal(SIGUSR1, SA_RESTART);
  for (int i = 0; i < 4; i++) pthread_create(&threads[i], NULL, read_byte, ends);
  block_signal(SIGUSR1);
  for (int i = 0; i < 50; i++) {
    usleep(200);
    kill(getpid(), SIGUSR1);
  }
  write(ends[1], "abcd", 4);
  for (int i = 0; i < 4; i++) pthread_join(threads[i], NULL);
}

PROBE(awaiting_signals) {
  sigset_t set = block_signal(SIGUSR1), none = {0};
  struct signalfd_siginfo info;
  struct epoll_event event = {.events = EPOLLIN};
  pid_t parent = getpid();
  count_signal(SIGUSR1, 0);
  CALL(rt_sigtimedwait, &set, NULL, MILLISECOND, SIGSET_BYTES);
  CALL(rt_sigtimedwait, &set, NULL, BAD_TIME, SIGSET_BYTES);
  LATER(kill(parent, SIGUSR1));
  CALL(rt_sigtimedwait, &set, NULL, MINUTE, SIGSET_BYTES);
  LATER(kill(parent, SIGUSR1));
  CALL(rt_sigsuspend, &none, SIGSET_BYTES);
  raise(SIGUSR1);
  CALL(ppoll, NULL, 0, MINUTE, &none, SIGSET_BYTES);
  int poller = epoll_create1(0);
  LATER(kill(parent, SIGUSR1));
  CALL(epoll_pwait, poller, &event, 1, -1, &none, SIGSET_BYTES);
  SHOW(signal_count);
  CALL(read, TRY(signalfd4, -1, &set, SIGSET_BYTES, SFD_NONBLOCK), &info, sizeof info);
  long fd = TRY(signalfd, -1, &set, SIGSET_BYTES);
  LATER(kill(parent, SIGUSR1));
  CALL(read, fd, &info, sizeof info);
  CALL(epoll_ctl, poller, EPOLL_CTL_ADD, fd, &event);
  LATER(kill(parent, SIGUSR1));
  CALL(epoll_wait, poller, &event, 1, -1);
}

PROBE(machine) {
  char bytes[300];
  cpu_set_t cores = {0};
  unsigned core;
  struct sysinfo system;
  struct utsname name;
  struct rlimit limit;
  CALL(getrandom, bytes, 256);
  CALL(getrandom, BAD_ADDRESS, 8);
  CALL(getrandom, bytes, 8, 0x100);
  CALL(read, open("/dev/urandom", O_RDONLY), bytes, sizeof bytes);
  TRY(sched_getaffinity, 0, sizeof cores, &cores);
  CALL(sched_getaffinity, 0, 1, &cores);
  CALL(sched_setaffinity, 0, sizeof cores, &cores);
  CALL(getcpu, &core);
  SHOW(CPU_ISSET(core, &cores));
  CALL(sysinfo, &system);
  CALL(sysinfo, BAD_ADDRESS);
  CALL(uname, &name);
  CALL(uname, BAD_ADDRESS);
  SHOW_TEXT(name.machine);
  CALL(prlimit64, 0, RLIMIT_NOFILE, NULL, &limit);
  CALL(prctl, PR_SET_NAME, "renamed");
  CALL(prctl, PR_GET_NAME, bytes);
  SHOW_TEXT(bytes);
}
