// Timers in virtual time. One sends a signal, or adds to the eventfd that the program has in place of a timerfd.
#include <dirent.h>
#include <sys/eventfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include "calls/calls.h"

typedef enum { ALARM, POSIX_TIMER, TIMERFD } TimerKind;

typedef struct Timer {
  struct Timer *next;
  TimerKind kind;
  int pid;
  int id;  // For a timerfd: the descriptor in `pid` at which it was last seen.
  int clock;
  CpuAccount account;  // For a CPU clock.
  long due, interval;  // On the scale of read_timer_clock.
  bool follows_wall;
  int overruns;
  struct sigevent event;
  int counter;  // The link's copy of the eventfd.
} Timer;

static Timer *timers;

static long read_timer_clock(const Timer *timer) {
  return is_cpu_clock(timer->clock) ? read_cpu_account(timer->account) : shared->now;
}

static bool is_timer_due(const Timer *timer) { return timer->due != NEVER && timer->due <= read_timer_clock(timer); }

static Timer *add_timer(const Thread *thread, TimerKind kind, int id, int clock) {
  Timer *timer = allocate(sizeof *timer);
  *timer = (Timer){timers, kind, thread->process->pid, id, clock, find_cpu_account(thread, clock), .due = NEVER, .counter = -1};
  timer->event = (struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM, .sigev_value.sival_int = id};
  timers = timer;
  return timer;
}

static void delete_timer(Timer *timer) {
  Timer **link = &timers;
  while (*link != timer) link = &(*link)->next;
  *link = timer->next;
  close_scoped(&timer->counter);
  free(timer);
}

static Timer *find_timer(const Thread *thread, TimerKind kind, int id) {
  Timer *timer = timers;
  while (timer && (timer->kind != kind || timer->pid != thread->process->pid || timer->id != id)) timer = timer->next;
  return timer;
}

void delete_timers_of(const Process *process, bool keeps_alarm) {
  for (Timer *timer = timers, *next; timer; timer = next) {
    next = timer->next;
    bool stays = timer->kind == TIMERFD || (timer->kind == ALARM && keeps_alarm);
    if (timer->pid == process->pid && !stays) delete_timer(timer);
  }
}

void shift_wall_timers(long jump) {
  for (Timer *timer = timers; timer; timer = timer->next)
    if (timer->follows_wall && timer->due != NEVER) timer->due -= jump;
}

// All eventfds have one inode, but only copies of the same one share their flags.
static bool is_counter_of(const Timer *timer, const Thread *thread, long fd) {
  SCOPED_FD copy = borrow_descriptor(thread, fd);
  int flags = fcntl(timer->counter, F_GETFL);
  if (copy < 0 || fcntl(copy, F_GETFL) != flags) return false;
  fcntl(timer->counter, F_SETFL, flags ^ O_APPEND);
  bool is_same = fcntl(copy, F_GETFL) != flags;
  fcntl(timer->counter, F_SETFL, flags);
  return is_same;
}

static bool find_counter_in(Timer *timer, const Thread *thread) {
  DIR *descriptors = fdopendir(open_proc_file(thread, "fd", O_RDONLY));
  if (!descriptors) refuse("internal", "fdopendir: %m");
  bool is_found = false;
  for (const struct dirent *entry; !is_found && (entry = readdir(descriptors));) {
    timer->pid = thread->tid;
    timer->id = (int)parse_number(entry->d_name);
    is_found = is_counter_of(timer, thread, timer->id);
  }
  closedir(descriptors);
  return is_found;
}

// `close` does not stop a thread, so the link has to look for the descriptor.
static bool is_closed_timerfd(Timer *timer) {
  if (timer->kind != TIMERFD) return false;
  const Thread *owner = find_thread(timer->pid);
  if (owner && is_counter_of(timer, owner, timer->id)) return false;
  FOR_EACH_THREAD(thread) {
    if (thread->tid == thread->process->pid && find_counter_in(timer, thread)) return false;
  }
  return true;
}

static void send_timer_signal(const Timer *timer) {
  const struct sigevent *event = &timer->event;
  siginfo_t info = {.si_signo = event->sigev_signo, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_overrun = timer->overruns;
  info.si_value = event->sigev_value;
  int tid = event->sigev_notify == SIGEV_THREAD_ID ? event->_sigev_un._tid : 0;
  if (tid != 0) syscall(SYS_rt_tgsigqueueinfo, timer->pid, tid, info.si_signo, &info);
  else syscall(SYS_rt_sigqueueinfo, timer->pid, info.si_signo, &info);
  notify_of_signal(timer->pid, tid);
}

static void fire_timer(Timer *timer) {
  note_disturbance();
  long count = timer->interval == 0 ? 1 : 1 + (read_timer_clock(timer) - timer->due) / timer->interval;
  timer->due = timer->interval == 0 ? NEVER : timer->due + count * timer->interval;
  timer->overruns = (int)MIN(count - 1, INT_MAX);
  if (timer->kind == TIMERFD) eventfd_write(timer->counter, count);
  else if (timer->event.sigev_notify != SIGEV_NONE) send_timer_signal(timer);
}

long fire_timers(void) {
  long earliest = NEVER;
  for (Timer *timer = timers, *next; timer; timer = next) {
    next = timer->next;
    if (is_timer_due(timer) && is_closed_timerfd(timer)) {
      delete_timer(timer);
      continue;
    }
    if (is_timer_due(timer)) fire_timer(timer);
    // CPU time passes only while threads take turns, so such a timer need not wake the machine.
    if (!is_cpu_clock(timer->clock)) earliest = MIN(earliest, timer->due);
  }
  return earliest;
}

static long time_left(const Timer *timer, long at_least) {
  return timer->due == NEVER ? 0 : MAX(at_least, timer->due - read_timer_clock(timer));
}

// An itimerspec or itimerval has the interval, and then the time left.
enum { TIME_LEFT_OFFSET = sizeof(struct timespec) };

static long write_timer(const Thread *thread, const Timer *timer, long address, long unit) {
  bool is_written = write_time(thread, address, timer->interval, unit) &&
                    write_time(thread, address + TIME_LEFT_OFFSET, time_left(timer, unit), unit);
  return is_written ? 0 : -EFAULT;
}

// `addresses` are those of the new setting and the old one.
static Outcome set_timer(Thread *thread, Timer *timer, bool is_absolute, const long *addresses, long unit) {
  long interval = read_time(thread, addresses[0], unit);
  long time = read_time(thread, addresses[0] + TIME_LEFT_OFFSET, unit);
  if (interval < 0 || time < 0) return finish(thread, MIN(interval, time));
  write_timer(thread, timer, addresses[1], unit);
  timer->interval = interval;
  timer->due = time == 0 ? NEVER : read_timer_clock(timer) + time - (is_absolute ? read_clock(shared, timer->clock) : 0);
  timer->follows_wall = is_absolute && is_wall_clock(timer->clock);
  eventfd_t expirations;
  if (timer->kind == TIMERFD && is_ready(timer->counter, POLLIN)) eventfd_read(timer->counter, &expirations);
  if (is_timer_due(timer)) fire_timer(timer);
  return finish(thread, 0);
}

static Timer *find_or_add_alarm(const Thread *thread, int which) {
  static const int signals[] = {[ITIMER_REAL] = SIGALRM, [ITIMER_VIRTUAL] = SIGVTALRM, [ITIMER_PROF] = SIGPROF};
  Timer *timer = find_timer(thread, ALARM, which);
  if (!timer) timer = add_timer(thread, ALARM, which, which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID);
  timer->event.sigev_signo = signals[which];
  return timer;
}

Outcome set_alarm(Thread *thread, const long *args) {
  Timer *timer = find_or_add_alarm(thread, ITIMER_REAL);
  long previous = (time_left(timer, SECOND) + SECOND / 2) / SECOND;
  unsigned seconds = args[0];
  timer->due = seconds == 0 ? NEVER : shared->now + seconds * SECOND;
  timer->interval = 0;
  return finish(thread, previous);
}

Outcome use_interval_timer(Thread *thread, const long *args) {
  if ((unsigned)args[0] > ITIMER_PROF) return finish(thread, -EINVAL);
  Timer *timer = find_or_add_alarm(thread, (int)args[0]);
  if (thread->call.number == SYS_getitimer) return finish(thread, write_timer(thread, timer, args[1], MICROSECOND));
  return set_timer(thread, timer, false, args + 1, MICROSECOND);
}

// The kernel checks the arguments and chooses the ID. Its own timer is never started.
Outcome create_posix_timer(Thread *thread, const long *args) {
  int id;
  if (perform(thread) < 0 || !READ(thread, args[2], id)) return DONE;
  Timer *timer = add_timer(thread, POSIX_TIMER, id, (int)args[0]);
  READ(thread, args[1], timer->event);
  return DONE;
}

Outcome use_posix_timer(Thread *thread, const long *args) {
  Timer *timer = find_timer(thread, POSIX_TIMER, (int)args[0]);
  if (!timer) return finish(thread, -EINVAL);
  switch (thread->call.number) {
    case SYS_timer_settime: return set_timer(thread, timer, args[1] & TIMER_ABSTIME, args + 2, 1);
    case SYS_timer_gettime: return finish(thread, write_timer(thread, timer, args[1], 1));
    case SYS_timer_getoverrun: return finish(thread, timer->overruns);
    default: delete_timer(timer); return RUN;
  }
}

Outcome create_timerfd(Thread *thread, const long *args) {
  SCOPED_FD real = timerfd_create((int)args[0], (int)args[1]);
  if (real < 0) return finish_like(thread, real);
  for (Timer *timer = timers, *next; timer; timer = next) {
    next = timer->next;
    if (is_closed_timerfd(timer)) delete_timer(timer);
  }
  long fd = perform_instead(thread, (Syscall){SYS_eventfd2, {0, args[1]}});
  if (fd >= 0) add_timer(thread, TIMERFD, (int)fd, (int)args[0])->counter = borrow_descriptor(thread, fd);
  return DONE;
}

Outcome use_timerfd(Thread *thread, const long *args) {
  Timer *timer = timers;
  while (timer && (timer->kind != TIMERFD || !is_counter_of(timer, thread, args[0]))) timer = timer->next;
  if (!timer) return RUN;
  if (thread->call.number == SYS_timerfd_gettime) return finish(thread, write_timer(thread, timer, args[1], 1));
  if (args[1] & TFD_TIMER_CANCEL_ON_SET) refuse_variant(thread, args[1]);
  return set_timer(thread, timer, args[1] & TFD_TIMER_ABSTIME, args + 2, 1);
}
