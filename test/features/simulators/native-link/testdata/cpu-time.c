#include "probe.h"
#include <pthread.h>
#include <sys/resource.h>

static const struct itimerval LONG_LIMIT = {.it_value = {30, 0}}, SHORT_LIMIT = {.it_value = {0, 50000}};

static void spin_until_signal(void) {
  while (signal_count == 0) {
  }
  signal_count = 0;
}

static int create_cpu_timer(clockid_t clock) {
  int timer;
  CALL(timer_create, clock, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1}, &timer);
  return timer;
}

static int await_fatal_signal(void) {
  int status;
  wait(&status);
  return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

// Each of these signals would end the process.
PROBE(waiting_uses_no_cpu_time) {
  struct itimerval left;
  CALL(setitimer, ITIMER_PROF, &SHORT_LIMIT);
  CALL(setitimer, ITIMER_VIRTUAL, &SHORT_LIMIT);
  CALL(timer_settime, create_cpu_timer(CLOCK_PROCESS_CPUTIME_ID), 0, &(struct itimerspec){.it_value = {0, 50000000}});
  CALL(setrlimit, RLIMIT_CPU, &(struct rlimit){1, 1});
  for (int i = 0; i < 12; i++) usleep(100000);
  CALL(getitimer, ITIMER_PROF, &left);
  SHOW(left.it_value.tv_usec > 20000);
}

PROBE(cpu_interval_timers) {
  struct itimerval old;
  CALL(setitimer, ITIMER_PROF, &LONG_LIMIT);
  if (fork() == 0) {
    CALL(getitimer, ITIMER_PROF, &old);
    SHOW(old.it_value.tv_sec);
    _exit(0);
  }
  wait(NULL);
  count_signal(SIGPROF, 0);
  CALL(setitimer, ITIMER_PROF, &SHORT_LIMIT, &old);
  SHOW(old.it_value.tv_sec >= 29);
  long start = read_clock(CLOCK_PROCESS_CPUTIME_ID);
  while (signal_count == 0) read_clock(CLOCK_MONOTONIC);
  signal_count = 0;
  SHOW(read_clock(CLOCK_PROCESS_CPUTIME_ID) - start > 25000000);
  CALL(getitimer, ITIMER_PROF, &old);
  SHOW(old.it_value.tv_usec);

  count_signal(SIGVTALRM, 0);
  CALL(setitimer, ITIMER_VIRTUAL, &(struct itimerval){{0, 20000}, {0, 20000}});
  spin_until_signal();
  spin_until_signal();
  CALL(setitimer, ITIMER_VIRTUAL, &(struct itimerval){0}, &old);
  SHOW(old.it_interval.tv_usec);
}

static void *spin_forever(void *unused) {
  for (;;) {
  }
  return unused;
}

// The other thread's time counts for its own clock and for that of the process, but not for this thread's.
PROBE(cpu_clock_timers) {
  struct itimerspec soon = {.it_value = {0, 50000000}}, left;
  sigset_t set = block_signal(SIGUSR1);
  pthread_t other;
  clockid_t others_clock;
  pthread_create(&other, NULL, spin_forever, NULL);
  pthread_getcpuclockid(other, &others_clock);
  int own = create_cpu_timer(CLOCK_THREAD_CPUTIME_ID);
  CALL(timer_settime, own, 0, &soon);
  CALL(timer_settime, create_cpu_timer(CLOCK_PROCESS_CPUTIME_ID), 0, &soon);
  SHOW(sigwaitinfo(&set, NULL));
  CALL(timer_settime, create_cpu_timer(others_clock), 0, &soon);
  SHOW(sigwaitinfo(&set, NULL));
  CALL(timer_gettime, own, &left);
  SHOW(left.it_value.tv_nsec > 20000000);
  CALL(timer_settime, own, TIMER_ABSTIME, &(struct itimerspec){.it_value = {0, 1}});
  SHOW(sigwaitinfo(&set, NULL));
}

PROBE(cpu_limit) {
  struct rlimit limit;
  CALL(setrlimit, RLIMIT_CPU, &(struct rlimit){2, 1});
  CALL(setrlimit, RLIMIT_CPU, BAD_ADDRESS);
  CALL(prlimit64, 1 << 30, RLIMIT_CPU, 0L, &limit);
  CALL(prlimit64, 0, RLIMIT_CPU, &(struct rlimit){1, 2});
  if (fork() == 0) {
    count_signal(SIGXCPU, 0);
    spin_until_signal();
    CALL(getrlimit, RLIMIT_CPU, &limit);
    SHOW(limit.rlim_cur);
    spin_forever(NULL);
  }
  SHOW(await_fatal_signal());
  CALL(prlimit64, getpid(), RLIMIT_CPU, 0L, &limit);
  SHOW(limit.rlim_cur);
  SHOW(limit.rlim_max);
}
