// A probe makes system calls and prints their results, which must be the same on Linux and under the native link.
// It may wait for time to pass, but its output must not depend on how long anything takes.
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Defines what `probes NAME` runs in the data folder.
#define PROBE(name)                                                                             \
  static void probe_##name(void);                                                               \
  __attribute__((constructor)) static void add_##name(void) { add_probe(#name, probe_##name); } \
  static void probe_##name(void)

// CALL makes a system call and prints its result or error. TRY hides a result that may differ, such as a process ID.
// Omitted arguments are 0.
#define CALL(name, ...) print_result(#name "(" #__VA_ARGS__ ")", syscall(SYS_##name, ##__VA_ARGS__, ZEROS), 1)
#define TRY(name, ...) print_result(#name "(" #__VA_ARGS__ ")", syscall(SYS_##name, ##__VA_ARGS__, ZEROS), 0)
#define ZEROS 0L, 0L, 0L, 0L, 0L, 0L
#define SHOW(value) fprintf(stderr, "%s = %ld\n", #value, (long)(value))
#define SHOW_TEXT(text) fprintf(stderr, "%s = \"%s\"\n", #text, text)

// Runs statements in a child process, after the parent has had time to block.
#define LATER(...)     \
  do {                 \
    if (fork() == 0) { \
      usleep(5000);    \
      __VA_ARGS__;     \
      _exit(0);        \
    }                  \
  } while (0)

#define BAD_FD 999
#define BAD_ADDRESS 8L
#define SIGSET_BYTES 8L
#define MILLISECOND (&(struct timespec){0, 1000000})
#define MINUTE (&(struct timespec){60, 0})
#define BAD_TIME (&(struct timespec){0, 2000000000})

extern _Thread_local volatile sig_atomic_t signal_count;

void add_probe(const char *name, void (*run)(void));
long print_result(const char *call, long result, int shows_value);
void show_file(const char *path);
int create_file(const char *path, const char *text);
void count_signal(int number, int flags);
sigset_t block_signal(int number);
// Sends SIGALRM every few ms, so that any blocking call is interrupted sooner or later.
void interrupt_repeatedly(int flags);
long read_clock(clockid_t clock);
