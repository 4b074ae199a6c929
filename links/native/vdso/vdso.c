// Replaces the kernel's vDSO, so that a program reads virtual time without stopping.
#include <errno.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "shared-page.h"

static long take_reading(int clock) {
  SharedPage *page = (SharedPage *)SHARED_PAGE_ADDRESS;
  long call = SYS_sched_yield;
  if (--page->readings_left < 0) __asm__ volatile("syscall" : "+a"(call) : : "rcx", "r11", "memory");
  pass_reading_time(page, (long)__builtin_frame_address(0));
  return read_clock(page, clock);
}

int __vdso_clock_gettime(int clock, struct timespec *time) {
  if (!is_valid_clock(clock)) return -EINVAL;
  long ns = take_reading(clock);
  *time = (struct timespec){ns / SECOND, ns % SECOND};
  return 0;
}

int __vdso_gettimeofday(struct timeval *time, struct timezone *zone) {
  long ns = take_reading(CLOCK_REALTIME);
  if (time) *time = (struct timeval){ns / SECOND, ns % SECOND / MICROSECOND};
  if (zone) *zone = (struct timezone){0};
  return 0;
}

long __vdso_time(long *time) {
  long seconds = take_reading(CLOCK_REALTIME) / SECOND;
  if (time) *time = seconds;
  return seconds;
}

int __vdso_getcpu(unsigned *core, unsigned *node) {
  if (core) *core = 0;
  if (node) *node = 0;
  return 0;
}
