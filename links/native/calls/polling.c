// poll, select and epoll. The link polls its own copies of the descriptors.
#include <sys/epoll.h>

#include "calls/calls.h"

// Sets the timeout from a timespec or timeval, which may be NULL. Returns false if it is invalid.
static bool read_timeout(Thread *thread, long address, long unit) {
  if (address == 0 || thread->progress.has_waited) return true;
  long timeout = read_time(thread, address, unit);
  set_timeout(thread, timeout);
  return timeout >= 0;
}

// Ends a call that has found `count` ready descriptors or else waits, and updates the timeout at `address`.
static Outcome finish_or_park(Thread *thread, int count, long mask, long address, long unit) {
  Outcome outcome = count > 0 ? finish(thread, count) : park(thread, (Wait){POLLING, .never_restarts = true, .mask = mask});
  if (outcome == PARKED) return PARKED;
  if (outcome == RUN) perform(thread);
  if (address != 0) write_time(thread, address, MAX(0, thread->progress.deadline - shared->now), unit);
  return DONE;
}

static void poll_watched(Thread *thread) {
  poll(thread->watched, thread->watched_count, 0);
  if (!has_signalfd_input(thread)) return;
  for (int i = 0; i < thread->watched_count; i++)
    if (is_ready_signalfd(thread, thread->watched[i].fd)) thread->watched[i].revents |= POLLIN;
}

Outcome wait_in_poll(Thread *thread, const long *args) {
  static struct pollfd list[MAX_DESCRIPTORS];
  bool has_timespec = thread->call.number == SYS_ppoll;
  unsigned length = args[1];
  long size = length * (long)sizeof *list;
  if (length > MAX_DESCRIPTORS || !read_memory(thread, args[0], list, size)) return RUN;
  if (!has_timespec) set_timeout(thread, (int)args[2] * MILLISECOND);
  else if (!read_timeout(thread, args[2], 1)) return RUN;
  for (unsigned i = 0; i < length; i++)
    watch(thread, borrow_descriptor(thread, list[i].fd), list[i].events | POLLERR | POLLHUP | POLLNVAL);
  poll_watched(thread);
  int count = 0;
  for (unsigned i = 0; i < length; i++) {
    const struct pollfd *result = &thread->watched[i];
    list[i].revents = (short)(list[i].fd >= 0 && result->fd < 0 ? POLLNVAL : result->revents & result->events);
    count += list[i].revents != 0;
  }
  write_memory(thread, args[0], list, size);
  return finish_or_park(thread, count, has_timespec ? args[3] : 0, has_timespec ? args[2] : 0, 1);
}

enum { SET_COUNT = 3, SET_WORDS = MAX_DESCRIPTORS / 64 };
// The events that count for the sets of readers, writers and exceptions.
static const int SET_EVENTS[SET_COUNT] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

static bool is_in_set(const uint64_t *set, int fd) { return set[fd / 64] >> fd % 64 & 1; }

// Removes the descriptors that are not ready, which are watched in the same order, and counts the others.
static int keep_ready(const Thread *thread, uint64_t sets[SET_COUNT][SET_WORDS], int limit) {
  int count = 0;
  const struct pollfd *result = thread->watched;
  for (int set = 0; set < SET_COUNT; set++) {
    for (int fd = 0; fd < limit; fd++) {
      if (!is_in_set(sets[set], fd)) continue;
      if (result->revents & result->events) count++;
      else sets[set][fd / 64] &= ~(1UL << fd % 64);
      result++;
    }
  }
  return count;
}

Outcome wait_in_select(Thread *thread, const long *args) {
  uint64_t sets[SET_COUNT][SET_WORDS] = {0};
  int limit = MIN((int)args[0], MAX_DESCRIPTORS);
  long size = (limit + 63L) / 64 * 8;
  long unit = thread->call.number == SYS_select ? MICROSECOND : 1;
  long mask = 0;
  if (thread->call.number == SYS_pselect6) READ(thread, args[5], mask);
  if (limit < 0 || !read_timeout(thread, args[4], unit)) return finish(thread, -EINVAL);
  for (int set = 0; set < SET_COUNT; set++) {
    if (args[set + 1] != 0 && !read_memory(thread, args[set + 1], sets[set], size)) return finish(thread, -EFAULT);
    for (int fd = 0; fd < limit; fd++) {
      if (!is_in_set(sets[set], fd)) continue;
      int copy = borrow_descriptor(thread, fd);
      if (copy < 0) return finish(thread, -EBADF);
      watch(thread, copy, SET_EVENTS[set]);
    }
  }
  poll_watched(thread);
  Outcome outcome = finish_or_park(thread, keep_ready(thread, sets, limit), mask, args[4], unit);
  if (outcome == DONE && (long)thread->registers.rax >= 0)
    for (int set = 0; set < SET_COUNT; set++) write_memory(thread, args[set + 1], sets[set], size);
  return outcome;
}

// Linux too lets a long timeout expire late. Event loops round theirs down to milliseconds, and would wake twice without this.
static long add_slack(long timeout) { return timeout >= 40 * MILLISECOND ? timeout + MILLISECOND : timeout; }

Outcome wait_in_epoll(Thread *thread, const long *args) {
  if (thread->call.number != SYS_epoll_pwait2) set_timeout(thread, add_slack((int)args[3] * MILLISECOND));
  else if (!read_timeout(thread, args[3], 1)) return RUN;
  // A poll by the link would take a ready signalfd off epoll's list, so the thread has to look first.
  if (has_signalfd_input(thread) && perform_instead(thread, (Syscall){SYS_epoll_wait, {args[0], args[1], args[2]}}) != 0)
    return DONE;
  int epoll = borrow_descriptor(thread, args[0]);
  watch(thread, epoll, POLLIN);
  if (epoll < 0 || (int)args[2] <= 0 || is_ready(epoll, POLLIN)) return RUN;
  // Nothing is ready, so this only checks the descriptor's type.
  if (!thread->progress.has_waited && epoll_wait(epoll, &(struct epoll_event){0}, 1, 0) < 0 && errno == EINVAL) return RUN;
  long mask = thread->call.number == SYS_epoll_wait ? 0 : args[4];
  return park(thread, (Wait){POLLING, .never_restarts = true, .mask = mask});
}
