// The calls that depend on what the peer has yet to acknowledge: SIOCOUTQ, and `close` with SO_LINGER.
#include <sys/ioctl.h>

#include "network/network.h"

// No frame announces an acknowledgement, so a thread that lingers asks this often.
#define LINGER_INTERVAL (2 * MILLISECOND)

static long count_unacknowledged(const Socket *socket) {
  if (socket->state != CONNECTED || socket->far_end < 0) return 0;
  int unsent;
  MUST(ioctl(socket->far_end, FIONREAD, &unsent));
  if (socket->partner) return unsent;
  char question[48];
  snprintf(question, sizeof question, "acknowledged %ld", socket->id);
  const Frame *answer = ask_simulator(question);
  return unsent + (answer->size == 0 ? 0 : socket->sent - parse_number(answer->payload));
}

Outcome query_send_queue(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  const Socket *socket = socket_of(fd);
  if (!socket) return RUN;
  if (socket->state == LISTENING) return finish(thread, -EINVAL);
  int count = (int)count_unacknowledged(socket);
  return FINISH_WITH(thread, args[2], count);
}

static long linger_time_of(const Socket *socket) {
  const struct linger *linger = socket ? find_option_value(socket, SOL_SOCKET, SO_LINGER) : nullptr;
  return linger && linger->l_onoff ? (unsigned)linger->l_linger * SECOND : 0;
}

void prepare_to_linger(Thread *thread, const Socket *socket) {
  if (thread->process->stops_at_close || linger_time_of(socket) == 0) return;
  thread->process->stops_at_close = true;
  stop_at_call(thread, SYS_close);
}

Outcome close_descriptor(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  const Socket *socket = fd >= 0 && fstat(fd, &status) == 0 && S_ISSOCK(status.st_mode) ? socket_of(fd) : nullptr;
  if (linger_time_of(socket) == 0) return RUN;
  set_timeout(thread, linger_time_of(socket));
  // With unread input, Linux resets the connection at once.
  int unread;
  if (ioctl(fd, FIONREAD, &unread) < 0 || unread > 0 || count_unacknowledged(socket) == 0) return RUN;
  if (shared->now >= thread->progress.deadline || is_signaled(thread, 0)) return RUN;
  Outcome outcome = park(thread, (Wait){.state = POLLING});
  thread->wake_at = MIN(thread->wake_at, shared->now + LINGER_INTERVAL);
  return outcome;
}
