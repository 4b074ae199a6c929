// The link's ends of TCP connections.
#include <search.h>
#include <sys/epoll.h>

#include "network/network.h"

// By default, a connection has at most this many bytes in the network. Its receiver returns credit in quarters of its window.
enum { WINDOW_SIZE = 1 << 20 };
#define TIME_WAIT_LENGTH (60 * SECOND)

static int own_listener;
static int far_ends;
static void *open_streams;

void start_streams(void) {
  far_ends = MUST(epoll_create1(0));
  own_listener = MUST(socket(AF_UNIX, SOCK_STREAM, 0));
  MUST(bind_to_name(own_listener, 0));
  MUST(listen(own_listener, 1));
}

static int compare_ids(const void *a, const void *b) {
  long difference = ((const Socket *)a)->id - ((const Socket *)b)->id;
  return (difference > 0) - (difference < 0);
}

static long send_buffer_of(const Socket *socket) { return buffer_size(socket, SO_SNDBUF, STREAM_BUFFER_SIZE); }

static void return_credit(Socket *socket, long window) {
  send_frame("credit %ld %ld", socket->id, socket->consumed + window - socket->window);
  socket->window = window;
  socket->consumed = 0;
}

// A Unix socket wastes most of its buffer on small writes. So each size also counts as credit, and a connection holds at least
// as much as in Linux, and at most twice as much.
void resize_stream(Socket *socket) {
  if (socket->far_end < 0) return;
  set_send_buffer(socket->far_end, buffer_size(socket, SO_RCVBUF, STREAM_BUFFER_SIZE));
  long window = buffer_size(socket, SO_RCVBUF, WINDOW_SIZE);
  if (window != socket->window) return_credit(socket, window);
  socket->credit -= socket->own_credit;
  socket->own_credit = buffer_size(socket, SO_SNDBUF, 0);
  socket->credit += socket->own_credit;
}

static void add_stream(Socket *socket, int far_end) {
  socket->far_end = far_end;
  socket->credit = socket->window = WINDOW_SIZE;
  resize_stream(socket);
  if (!tsearch(socket, &open_streams, compare_ids)) refuse("internal", "tsearch: %m");
  report_timeouts(socket);
}

static void close_stream(Socket *socket) {
  tdelete(socket, &open_streams, compare_ids);
  clear_queue(&socket->unread);
  close(socket->far_end);
  socket->far_end = -1;
}

void reset_stream(Socket *socket) {
  send_frame("reset %ld", socket->id);
  socket->time_wait_ends = 0;
  close_stream(socket);
}

static void watch_far_end(Socket *socket, int operation) {
  uint32_t events = EPOLLET | EPOLLIN | EPOLLRDHUP | (socket->unread.bytes ? EPOLLOUT : 0);
  MUST(epoll_ctl(far_ends, operation, socket->far_end, &(struct epoll_event){events, {.ptr = socket}}));
}

void open_stream(Socket *socket, int fd) {
  MUST(connect_to_name(fd, 0));
  // A Unix socket connects at once. It is not writable while a quarter of its buffer is in use, so it is plugged until the
  // peer has accepted.
  MUST(send(fd, transfer_buffer(), send_buffer_of(socket) / 4 + 1024, MSG_DONTWAIT));
  socket->state = CONNECTING;
  char reuse[16] = "";
  if (socket->has_chosen_port) {
    hold_port(socket);
    snprintf(reuse, sizeof reuse, " %d", reuse_bits_of(socket));
  }
  send_frame("connect %ld %s %s%s", socket->id, format_address(socket->local).text, format_address(socket->peer).text, reuse);
  add_stream(socket, MUST(accept4(own_listener, nullptr, nullptr, SOCK_NONBLOCK)));
}

static void complete_connection(Socket *socket) {
  MUST(read(socket->far_end, transfer_buffer(), WINDOW_SIZE));
  socket->state = CONNECTED;
  watch_far_end(socket, EPOLL_CTL_ADD);
}

static void pair_if_partner(const void *node, VISIT visit, void *context) {
  Socket *socket = *(Socket *const *)node;
  Socket *accepted = context;
  if (socket->state != CONNECTING || memcmp(&socket->local, &accepted->peer, sizeof(Address)) != 0) return;
  if (memcmp(&socket->peer, &accepted->local, sizeof(Address)) != 0) return;
  socket->partner = accepted;
  accepted->partner = socket;
}

static void accept_stream(Socket *listener, long id, Address from, Address to) {
  int far_end = MUST(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0));
  if (!listener || connect_to_name(far_end, listener->id) < 0) {
    close(far_end);
    send_frame("reset %ld", id);
    return;
  }
  Socket *accepted = create_socket_state(id, listener->family, SOCK_STREAM);
  accepted->state = CONNECTED;
  accepted->is_connect_reported = true;
  accepted->local = to;
  accepted->peer = from;
  copy_options(accepted, listener);
  if (is_loopback(from) || is_same_host(from, own_address)) twalk_r(open_streams, pair_if_partner, accepted);
  Socket *last = listener;
  while (last->next_waiting) last = last->next_waiting;
  last->next_waiting = accepted;
  listener->queued++;
  hold_port(accepted);
  send_frame("accepted %ld", id);
  add_stream(accepted, far_end);
  watch_far_end(accepted, EPOLL_CTL_ADD);
}

// Linux queues one connection more than the backlog.
bool admit_connection(const Arrival *arrival) {
  if (arrival->receiver->queued > arrival->receiver->backlog) return false;
  accept_stream(arrival->receiver, arrival->id, arrival->from, arrival->to);
  return true;
}

static void receive_connection(long id, Address from, Address to, bool is_established) {
  Socket *listener = find_receiver(SOCK_STREAM, from, to);
  if (!listener || is_established) accept_stream(listener, id, from, to);
  else offer_arrival((Arrival){listener, id, from, .to = to});
}

// Whether the program has closed its end, as opposed to shutting down one direction.
static bool is_hung_up(const Socket *socket) { return is_ready(socket->far_end, 0); }

bool is_stream_open(const Socket *socket) { return socket->far_end >= 0 && !(socket->has_sent_fin && is_hung_up(socket)); }

static bool closes_with_reset(const Socket *socket) {
  const struct linger *linger = find_option_value(socket, SOL_SOCKET, SO_LINGER);
  return linger && linger->l_onoff && linger->l_linger == 0 && is_hung_up(socket);
}

static void pass_on_received_bytes(Socket *socket);

// No fault affects bytes within a machine, so they take no detour through the simulator.
static void send_bytes(Socket *socket, long size) {
  Socket *partner = socket->partner;
  socket->credit -= size;
  socket->sent += size;
  if (!partner) {
    send_payload(transfer_buffer(), size, "data %ld", socket->id);
  } else if (partner->far_end >= 0) {
    enqueue(&partner->unread, transfer_buffer(), size);
    if (partner->state == CONNECTED) pass_on_received_bytes(partner);
  }
}

bool send_at_once(Socket *socket, long size) {
  if (size == 0 || size > MIN(socket->credit, send_buffer_of(socket) / 2) || socket->far_end < 0) return false;
  // The far end is readable if earlier bytes are waiting, or if the program has shut down its side.
  if (is_ready(socket->far_end, POLLIN)) return false;
  send_bytes(socket, size);
  return true;
}

// The end that closes first enters TIME_WAIT.
static void send_fin(Socket *socket) {
  send_frame("fin %ld%s", socket->id, is_hung_up(socket) ? " closed" : "");
  socket->has_sent_fin = true;
  bool has_peer_closed = socket->has_received_fin || (socket->partner && socket->partner->has_sent_fin);
  if (!has_peer_closed) socket->time_wait_ends = shared->now + TIME_WAIT_LENGTH;
}

static void report_window(Socket *socket, bool is_full) {
  if (is_full != socket->is_window_full) send_frame("window %ld %s", socket->id, is_full ? "full" : "open");
  socket->is_window_full = is_full;
}

static void send_written_bytes(Socket *socket) {
  while (socket->far_end >= 0 && !socket->has_sent_fin && socket->credit > 0) {
    long count = read(socket->far_end, transfer_buffer(), socket->credit);
    if (count < 0 && errno == EAGAIN) return;
    if (count > 0) {
      send_bytes(socket, count);
    } else if (count < 0 || closes_with_reset(socket)) {
      // As with TCP, closing a socket with unread input resets the connection.
      reset_stream(socket);
    } else {
      send_fin(socket);
    }
  }
  if (socket->far_end >= 0 && !socket->has_sent_fin && is_ready(socket->far_end, POLLIN)) report_window(socket, true);
}

static void pass_on_received_bytes(Socket *socket) {
  if (socket->far_end < 0) return;
  long count = write_queue(&socket->unread, socket->far_end);
  if (count < 0 && is_hung_up(socket)) {
    reset_stream(socket);
    return;
  }
  socket->consumed += MAX(count, 0);
  if (socket->consumed >= socket->window / 4) return_credit(socket, socket->window);
  if (socket->unread.bytes) watch_far_end(socket, EPOLL_CTL_MOD);
  else if (socket->has_received_fin && socket->has_sent_fin) close_stream(socket);
  else if (socket->has_received_fin && !socket->has_passed_fin) socket->has_passed_fin = shutdown(socket->far_end, SHUT_WR) == 0;
}

void move_stream_bytes(void) {
  static struct epoll_event events[MAX_DESCRIPTORS];
  int count = open_streams ? epoll_wait(far_ends, events, COUNT_OF(events), 0) : 0;
  for (int i = 0; i < count; i++) {
    send_written_bytes(events[i].data.ptr);
    pass_on_received_bytes(events[i].data.ptr);
  }
}

void pump_streams(void) {
  move_stream_bytes();
  drop_surplus();
}

static int error_of_reset(const Socket *socket, const char *reason) {
  if (equals(reason, "timeout")) return ETIMEDOUT;
  if (equals(reason, "unreachable")) return EHOSTUNREACH;
  if (socket->state == CONNECTING) return ECONNREFUSED;
  // After a FIN, reads end normally, and the closed Unix socket gives EPIPE for writes.
  return socket->has_passed_fin ? 0 : ECONNRESET;
}

// A Unix socket reports POLLERR if its peer closes with unread input. A connecting one has its plug for that.
static void leave_unread_byte(const Socket *socket) {
  SCOPED_FD fd = is_hung_up(socket) ? -1 : borrow_socket(socket);
  if (fd >= 0) send(fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void receive_reset(Socket *socket, const char *reason) {
  if (socket->state == CONNECTED) leave_unread_byte(socket);
  socket->error = error_of_reset(socket, reason);
  socket->state = socket->state == CONNECTING ? REFUSED : RESET;
  socket->time_wait_ends = 0;
  close_stream(socket);
}

void apply_stream_frame(const char *const *arguments, const Frame *frame) {
  const char *word = frame->words[0];
  Socket key = {.id = parse_number(arguments[0])};
  if (equals(word, "incoming")) {
    Address from = parse_address(arguments[1], arguments[2]);
    receive_connection(key.id, from, parse_address(arguments[3], arguments[4]), equals(arguments[5], "established"));
    return;
  }
  Socket **found = tfind(&key, &open_streams, compare_ids);
  if (!found && equals(word, "reset")) withdraw_surplus(key.id);
  if (!found) return;
  Socket *socket = *found;
  if (equals(word, "accepted")) {
    complete_connection(socket);
  } else if (equals(word, "data")) {
    enqueue(&socket->unread, frame->payload, frame->size);
  } else if (equals(word, "fin")) {
    socket->has_received_fin = true;
  } else if (equals(word, "credit")) {
    socket->credit += parse_number(arguments[1]);
    report_window(socket, false);
    send_written_bytes(socket);
  } else {
    receive_reset(socket, arguments[1]);
  }
  pass_on_received_bytes(socket);
}
