// The calls of a start-up that change what the kernel knows about a process, apart from its memory and its threads.
// Repeating them restores its descriptors, signal handlers and limits.
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include "startup/startup.h"

#ifndef PR_SET_VMA
#define PR_SET_VMA 0x53564d41
#endif

enum { KERNEL_SIGACTION_SIZE = 32, THREAD_NAME_SIZE = 16 };

typedef struct {
  enum { UNSAVED, FORGOTTEN, FORGOTTEN_IF_HARMLESS, FORGOTTEN_UNLESS_STORED, REPEATED, REPEATED_BY_THREAD } treatment;
  // The argument that points to `size` bytes, and the one that points to an unused result. Each is 0 for none.
  int input, size, output;
} CallRule;

#define FORGET(call) [SYS_##call] = {FORGOTTEN}
#define PROBE(call) [SYS_##call] = {FORGOTTEN_IF_HARMLESS}
// Arguments count from 1 here.
#define INSPECT(call, path) [SYS_##call] = {FORGOTTEN_UNLESS_STORED, path}
#define REPEAT(call, ...) [SYS_##call] = {REPEATED, __VA_ARGS__}

static const CallRule call_rules[CALL_COUNT] = {
    // The snapshot has their effects.
    FORGET(mmap),
    FORGET(munmap),
    FORGET(mremap),
    FORGET(mprotect),
    FORGET(madvise),
    FORGET(clone),
    FORGET(exit),
    FORGET(execve),
    FORGET(arch_prctl),
    FORGET(set_tid_address),
    FORGET(rt_sigprocmask),
    FORGET(rt_sigreturn),
    FORGET(lseek),
    FORGET(getdents64),
    FORGET(futex),

    // They change nothing.
    FORGET(getpid),
    FORGET(gettid),
    FORGET(getppid),
    FORGET(getpgrp),
    FORGET(getuid),
    FORGET(geteuid),
    FORGET(getgid),
    FORGET(getegid),
    FORGET(getresuid),
    FORGET(getresgid),
    FORGET(getgroups),
    FORGET(getpgid),
    FORGET(getsid),
    FORGET(getpriority),
    FORGET(capget),
    FORGET(uname),
    FORGET(getrlimit),
    FORGET(getcwd),
    FORGET(getrandom),
    FORGET(sysinfo),
    FORGET(getcpu),
    FORGET(sched_getaffinity),
    FORGET(sched_getparam),
    FORGET(sched_getscheduler),
    FORGET(sched_get_priority_min),
    FORGET(sched_get_priority_max),
    FORGET(sched_yield),
    FORGET(clock_getres),
    FORGET(clock_gettime),
    FORGET(gettimeofday),
    FORGET(time),
    FORGET(times),
    FORGET(getrusage),
    FORGET(nanosleep),
    FORGET(clock_nanosleep),
    FORGET(poll),
    FORGET(ppoll),
    FORGET(pread64),
    FORGET(stat),
    FORGET(lstat),
    FORGET(fstat),
    FORGET(newfstatat),
    FORGET(fadvise64),

    // These end a start-up, unless probes.c allows them.
    PROBE(writev),
    PROBE(statfs),
    PROBE(connect),
    PROBE(getsockname),
    PROBE(getsockopt),

    // The link does not see these unless it records, so they cannot end a start-up.
    INSPECT(access, 1),
    INSPECT(readlink, 1),
    INSPECT(faccessat, 2),
    INSPECT(faccessat2, 2),
    INSPECT(readlinkat, 2),

    REPEAT(brk),
    REPEAT(umask),
    REPEAT(close),
    REPEAT(dup),
    REPEAT(dup2),
    REPEAT(dup3),
    REPEAT(eventfd2),
    REPEAT(epoll_create1),
    REPEAT(fcntl),
    REPEAT(socket),
    REPEAT(bind, 2, sizeof(struct sockaddr_in6)),
    REPEAT(socketpair, 4, 2 * sizeof(int)),
    REPEAT(chdir, 1),
    REPEAT(open, 1),
    REPEAT(openat, 2),
    REPEAT(read, 2),
    REPEAT(write, 2),
    REPEAT(pipe2, 1, 2 * sizeof(int)),
    REPEAT(ioctl, 3, sizeof(int)),
    REPEAT(epoll_ctl, 4, sizeof(struct epoll_event)),
    REPEAT(epoll_wait, 2),
    REPEAT(epoll_pwait, 2),
    REPEAT(rt_sigaction, 2, KERNEL_SIGACTION_SIZE, 3),
    REPEAT(prlimit64, 3, sizeof(struct rlimit), 4),
    [SYS_set_robust_list] = {REPEATED_BY_THREAD},
    [SYS_sigaltstack] = {REPEATED_BY_THREAD, 1, sizeof(stack_t), 2},
    [SYS_prctl] = {REPEATED_BY_THREAD, 2, THREAD_NAME_SIZE},
};

// Followed by `size` bytes.
typedef struct {
  int tid;
  Syscall call;
  long result, size;
} JournalEntry;

static Queue journal;
static JournalEntry last_entry;
static long highest_opened_fd;
static bool has_edge_trigger;

static bool is_answered_without_kernel(long number) {
  Handler *handler = call_table[number].handler;
  return handler == ignore_call || handler == deny_call || handler == deny_and_report;
}

bool needs_recording(long number) { return number >= CALL_COUNT || (number >= 0 && call_rules[number].treatment != FORGOTTEN); }

static bool is_epoll_wait(long number) { return number == SYS_epoll_wait || number == SYS_epoll_pwait; }

bool is_startup_call(long number) {
  if (number < 0 || number >= CALL_COUNT) return false;
  return number == SYS_read || is_epoll_wait(number) || call_rules[number].treatment == FORGOTTEN ||
         is_answered_without_kernel(number);
}

void clear_journal(void) {
  clear_queue(&journal);
  last_entry = (JournalEntry){0};
}

static bool looks_at_data(const Thread *thread, const CallRule *rule, const long *args) {
  return is_stored_path(thread, rule->input == 1 ? AT_FDCWD : args[0], args[rule->input - 1]);
}

// Refines the rule of a call that has several functions.
static int find_treatment(const Thread *thread, long number, const long *args) {
  struct epoll_event event;
  unsigned command = args[1];
  switch (number) {
    case SYS_chdir: return is_stored_path(thread, AT_FDCWD, args[0]) ? UNSAVED : REPEATED;
    case SYS_read:
    case SYS_write: return is_pipe_or_eventfd(thread, args[0]) ? REPEATED : FORGOTTEN;
    case SYS_rt_sigaction: return args[1] == 0 ? FORGOTTEN : REPEATED;
    case SYS_fcntl:
      if (command == F_GETFD || command == F_GETFL) return FORGOTTEN;
      return command == F_SETFD || command == F_SETFL || command == F_DUPFD || command == F_DUPFD_CLOEXEC ? REPEATED : UNSAVED;
    case SYS_ioctl: return command == TCGETS ? FORGOTTEN : command == FIONBIO || command == FIOCLEX ? REPEATED : UNSAVED;
    case SYS_prctl: return (int)args[0] == PR_SET_NAME ? REPEATED_BY_THREAD : (int)args[0] == PR_SET_VMA ? FORGOTTEN : UNSAVED;
    case SYS_epoll_ctl:
      has_edge_trigger |= READ(thread, args[3], event) && event.events & (EPOLLET | EPOLLONESHOT);
      return REPEATED;
    // A wait consumes the edges that it returns.
    case SYS_epoll_wait:
    case SYS_epoll_pwait: return has_edge_trigger ? REPEATED : FORGOTTEN;
    default: return is_answered_without_kernel(number) ? FORGOTTEN : call_rules[number].treatment;
  }
}

static bool is_open_call(long number) { return number == SYS_open || number == SYS_openat; }

static void append_entry(JournalEntry entry, const char *bytes) {
  last_entry = entry;
  PUT(&journal, entry);
  enqueue(&journal, bytes, entry.size);
}

// Its repetition does not block, and writes the events to the scratch memory.
static bool add_epoll_wait(const Thread *thread, long fd, long count) {
  if (count > 0) append_entry((JournalEntry){thread->tid, {SYS_epoll_wait, {fd, 0, count, 0}}, count, 0}, "");
  return count <= (long)(PATH_MAX / sizeof(struct epoll_event));
}

bool add_to_journal(const Thread *thread, Syscall call, long result) {
  long number = call.number;
  if (number >= CALL_COUNT) return false;
  const CallRule *rule = &call_rules[number];
  if (rule->treatment == FORGOTTEN_UNLESS_STORED) return !looks_at_data(thread, rule, call.args);
  int treatment = find_treatment(thread, number, call.args);
  // Even the error of an unknown call may depend on the run.
  if (rule->treatment != UNSAVED && number != SYS_chdir && result < 0) return true;
  if (treatment == UNSAVED) return false;
  if (treatment == FORGOTTEN || treatment == FORGOTTEN_IF_HARMLESS) return true;
  // The kernel has been asked for a Unix socket instead.
  if (number == SYS_socket) call = thread->call;
  // Most files are only read, and closed at once.
  if (number == SYS_close && is_open_call(last_entry.call.number) && last_entry.result == (int)call.args[0]) {
    journal.end -= (long)sizeof last_entry + last_entry.size;
    last_entry = (JournalEntry){0};
    return true;
  }
  if (is_epoll_wait(number)) return add_epoll_wait(thread, call.args[0], result);
  char bytes[PATH_MAX];
  long address = rule->input == 0 ? 0 : call.args[rule->input - 1];
  long size = number == SYS_read || number == SYS_write ? result : rule->size;
  if (size > PATH_MAX) return false;
  if ((is_open_call(number) || number == SYS_chdir) && read_string(thread, address, bytes)) size = (long)strlen(bytes) + 1;
  else if (!read_memory(thread, address, bytes, size)) size = 0;
  if (is_open_call(number)) highest_opened_fd = MAX(highest_opened_fd, result);
  if (number == SYS_read || number == SYS_write) call.args[2] = size;
  if (rule->output != 0) call.args[rule->output - 1] = 0;
  append_entry((JournalEntry){thread->tid, call, result, size}, bytes);
  return true;
}

void save_journal(Queue *image, const Thread *thread) {
  for (long fd = 0; fd <= highest_opened_fd; fd++) {
    SCOPED_FD copy = borrow_descriptor(thread, fd);
    long position = copy < 0 ? 0 : lseek(copy, 0, SEEK_CUR);
    if (position > 0) append_entry((JournalEntry){thread->tid, {SYS_lseek, {fd, position, SEEK_SET}}, position, 0}, "");
  }
  append_entry((JournalEntry){0}, "");
  enqueue(image, journal.bytes, journal.end);
}

static void repeat_entry(Thread *thread, const JournalEntry *entry) {
  const long *args = entry->call.args;
  if (entry->call.number == SYS_bind) {
    restore_binding(thread, args);
  } else if (entry->call.number == SYS_socket && (int)args[0] != AF_UNIX) {
    repeat_call(thread, (Syscall){SYS_socket, {AF_UNIX, args[1]}}, entry->result);
    restore_socket(thread, entry->result, (int)args[0], (int)args[1]);
  } else {
    repeat_call(thread, entry->call, entry->result);
  }
}

void replay_journal(const char **image, long scratch) {
  JournalEntry entry;
  while (TAKE(image, entry), entry.tid != 0) {
    const CallRule *rule = &call_rules[entry.call.number];
    Thread *thread = rule->treatment == REPEATED_BY_THREAD ? find_thread(entry.tid) : threads;
    if (entry.size > 0 || is_epoll_wait(entry.call.number)) entry.call.args[rule->input - 1] = scratch;
    if (is_open_call(entry.call.number)) write_fixed_file(*image);
    write_memory(threads, scratch, *image, entry.size);
    *image += entry.size;
    // The thread may have ended before the snapshot.
    if (thread) repeat_entry(thread, &entry);
  }
}
