// Blocking. A thread whose call would block stays stopped in it, so the link decides when it goes on.
#include <sys/socket.h>
#include <sys/time.h>

#include "calls/calls.h"

void set_timeout(Thread *thread, long timeout) {
  if (!thread->progress.has_waited && timeout >= 0) thread->progress.deadline = shared->now + timeout;
}

void set_deadline(Thread *thread, int clock, long time) {
  set_timeout(thread, MAX(0, time - read_clock(shared, clock)));
  thread->progress.follows_wall = is_wall_clock(clock);
}

void shift_wall_deadlines(long jump) {
  FOR_EACH_THREAD(thread) {
    if (!thread->progress.is_open || !thread->progress.follows_wall) continue;
    thread->progress.deadline -= jump;
    thread->wake_at = thread->progress.deadline;
  }
}

static Outcome interrupt_call(Thread *thread, Wait wait) {
  // Only the real call can apply its mask until the handler has run. It returns at once.
  if (wait.mask != 0) return RUN;
  if (wait.never_restarts || thread->progress.deadline != NEVER) return finish(thread, -EINTR);
  // The kernel restarts only a call that it has entered.
  if (!thread->progress.is_at_exit) perform_instead(thread, (Syscall){.number = SYS_getpid});
  return finish(thread, -ERESTARTSYS);
}

Outcome park(Thread *thread, Wait wait) {
  if (is_signaled(thread, wait.mask)) return interrupt_call(thread, wait);
  if (shared->now >= thread->progress.deadline) return finish(thread, wait.on_timeout);
  thread->sends = 0;
  thread->state = wait.state;
  thread->wake_at = thread->progress.deadline;
  thread->slack = choose_slack(thread);
  return PARKED;
}

void watch(Thread *thread, int fd, int events) {
  thread->watched = resize(thread->watched, (thread->watched_count + 1) * sizeof *thread->watched);
  thread->watched[thread->watched_count++] = (struct pollfd){.fd = fd, .events = (short)events};
}

void unwatch_all(Thread *thread) {
  while (thread->watched_count > 0) close_scoped(&thread->watched[--thread->watched_count].fd);
}

void wake_polling_threads(void) {
  static struct pollfd *all;
  static int capacity;
  int count = 0;
  FOR_EACH_THREAD(thread) {
    if (thread->state != POLLING || thread->watched_count == 0) continue;
    if (!all || count + thread->watched_count > capacity) {
      capacity = 2 * (count + thread->watched_count);
      all = resize(all, capacity * sizeof *all);
    }
    memcpy(all + count, thread->watched, thread->watched_count * sizeof *all);
    count += thread->watched_count;
  }
  // The link's own timer causes EINTR only if nothing is ready.
  if (count == 0 || poll(all, count, 0) <= 0) return;
  const struct pollfd *result = all;
  FOR_EACH_THREAD(thread) {
    if (thread->state != POLLING) continue;
    for (int i = 0; i < thread->watched_count; i++, result++)
      if (result->revents & result->events) thread->state = READY;
  }
}

int poll_events(int fd, int events) {
  struct pollfd entry = {.fd = fd, .events = (short)events};
  return poll(&entry, 1, 0) > 0 ? entry.revents : 0;
}

bool is_ready(int fd, int events) { return poll_events(fd, events) != 0; }

bool is_blocking(int fd) { return !(fcntl(fd, F_GETFL) & O_NONBLOCK); }

Outcome park_on_descriptor(Thread *thread, int fd, int event) {
  struct timeval timeout = {0};
  getsockopt(fd, SOL_SOCKET, event == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &timeout, &(socklen_t){sizeof timeout});
  if (timerisset(&timeout)) set_timeout(thread, MIN(timeout.tv_sec, INT_MAX) * SECOND + timeout.tv_usec * MICROSECOND);
  watch(thread, MUST(dup(fd)), event | POLLERR | POLLHUP);
  Outcome outcome = park(thread, (Wait){.state = POLLING, .on_timeout = -EAGAIN});
  long transferred = thread->progress.transferred;
  return outcome == DONE && transferred > 0 ? finish(thread, transferred) : outcome;
}
