#include "probe.h"
#include <poll.h>
#include <sys/resource.h>
#include <sys/timerfd.h>
#include <sys/times.h>

PROBE(clocks) {
  struct timespec now;
  struct timeval day;
  struct rusage usage;
  struct tms ticks;
  CALL(clock_gettime, CLOCK_PROCESS_CPUTIME_ID, &now);
  CALL(clock_getres, CLOCK_MONOTONIC, &now);
  CALL(clock_getres, CLOCK_MONOTONIC, NULL);
  CALL(clock_getres, 99, &now);
  CALL(clock_gettime, 99, &now);
  SHOW(clock_gettime(99, &now));
  CALL(clock_gettime, CLOCK_REALTIME, BAD_ADDRESS);
  CALL(clock_gettime, CLOCK_REALTIME, &now);
  CALL(gettimeofday, &day);
  CALL(gettimeofday, NULL);
  CALL(gettimeofday, BAD_ADDRESS);
  SHOW(labs(TRY(time) - now.tv_sec) + labs(day.tv_sec - time(NULL)) < 3600);
  CALL(getrusage, RUSAGE_SELF, &usage);
  CALL(getrusage, 99, &usage);
  TRY(times, &ticks);
}

PROBE(sleeping) {
  long end = read_clock(CLOCK_MONOTONIC) + 5000000;
  CALL(nanosleep, MILLISECOND);
  CALL(nanosleep, BAD_TIME);
  CALL(nanosleep, BAD_ADDRESS);
  CALL(nanosleep, NULL);
  CALL(clock_nanosleep, 99, 0, MILLISECOND);
  CALL(clock_nanosleep, CLOCK_REALTIME, TIMER_ABSTIME, MINUTE);
  CALL(clock_nanosleep, CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){end / 1000000000, end % 1000000000});
  SHOW(read_clock(CLOCK_MONOTONIC) >= end);
  CALL(sched_yield);
  interrupt_repeatedly(0);
  CALL(nanosleep, &(struct timespec){INT64_MAX, 999999999});
}

PROBE(alarms) {
  struct itimerval timer;
  sigset_t set = block_signal(SIGALRM);
  CALL(alarm, 1000);
  CALL(getitimer, ITIMER_REAL, &timer);
  SHOW(timer.it_value.tv_sec > 500);
  SHOW(alarm(0) > 500);
  CALL(setitimer, ITIMER_REAL, &(struct itimerval){.it_value = {0, 2000000}});
  CALL(setitimer, ITIMER_REAL, &(struct itimerval){.it_value = {0, 1000}}, &timer);
  SHOW(timer.it_value.tv_sec);
  SHOW(sigwaitinfo(&set, NULL));
}

PROBE(timer_descriptors) {
  uint64_t count;
  struct itimerspec once = {.it_value = *MILLISECOND}, repeating = {*MILLISECOND, *MILLISECOND}, found;
  CALL(timerfd_create, 99);
  CALL(read, TRY(timerfd_create, CLOCK_REALTIME, TFD_NONBLOCK), &count, 8);
  int fd = timerfd_create(CLOCK_MONOTONIC, 0);
  CALL(timerfd_settime, BAD_FD, 0, &once);
  CALL(timerfd_settime, 2, 0, &once);
  CALL(timerfd_settime, fd, 0, &(struct itimerspec){.it_value = *BAD_TIME});
  CALL(timerfd_settime, dup(fd), 0, &once);
  CALL(read, fd, &count, 8);
  SHOW(count);
  CALL(timerfd_settime, fd, 0, &repeating);
  usleep(5000);
  CALL(read, fd, &count, 8);
  SHOW(count >= 4);
  CALL(timerfd_gettime, fd, &found);
  SHOW(found.it_interval.tv_nsec);
  usleep(2000);
  CALL(timerfd_settime, fd, 0, &(struct itimerspec){0});
  CALL(poll, &(struct pollfd){fd, POLLIN, 0}, 1, 2);
}

PROBE(posix_timers) {
  int timer;
  siginfo_t info;
  sigset_t set = block_signal(SIGUSR1);
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1, .sigev_value = {7}};
  struct itimerspec once = {.it_value = *MILLISECOND};
  CALL(timer_create, 99, &event, &timer);
  CALL(timer_create, CLOCK_MONOTONIC, &event, &timer);
  CALL(timer_settime, timer, 0, &once);
  SHOW(sigwaitinfo(&set, &info));
  SHOW(info.si_code);
  SHOW(info.si_value.sival_int);
  CALL(timer_gettime, timer, &once);
  SHOW(once.it_value.tv_nsec);
  CALL(timer_getoverrun, timer);
  CALL(timer_delete, timer);
  CALL(timer_delete, timer);
  CALL(timer_settime, timer, 0, &once);
}
