// UDP. The Unix socket queues the payloads, and the link their senders. The only ICMP message is "port unreachable".
#include "network/network.h"

enum { MAX_DATAGRAM = 65507 };
// What a datagram takes in a receive buffer besides its bytes. As in Linux, a buffer of the default size holds about 250.
enum { DATAGRAM_OVERHEAD = 832 };

Outcome send_datagram(Thread *thread, int fd, Socket *socket, const Transfer *transfer) {
  if (transfer->flags & MSG_MORE) refuse_variant(thread, transfer->flags);
  Address to = socket->peer;
  long error = socket->state == CONNECTED ? 0 : -EDESTADDRREQ;
  if (transfer->address != 0) error = read_address(thread, socket, transfer->address, transfer->address_length, &to);
  if (error < 0) return finish(thread, error);
  if (transfer->size > MAX_DATAGRAM) return finish(thread, -EMSGSIZE);
  if (!gather_bytes(thread, transfer, transfer->size)) return finish(thread, -EFAULT);
  if (socket->error != 0) return finish(thread, -take_socket_error(socket, fd));
  if (socket->local.port == 0) claim_port(socket, fd, socket->local);
  Address from = route(socket, &to);
  send_payload(transfer_buffer(), transfer->size, "datagram %s %s", format_address(from).text, format_address(to).text);
  return finish_transfer(thread, transfer, transfer->size);
}

Outcome receive_datagram(Thread *thread, int fd, Socket *socket, const Transfer *transfer) {
  if (socket->error != 0) return finish(thread, -take_socket_error(socket, fd));
  long size = recv(fd, transfer_buffer(), MAX_DATAGRAM, (transfer->flags & MSG_PEEK) | MSG_DONTWAIT);
  if (size < 0 && !may_block(fd, transfer)) return finish(thread, -EAGAIN);
  // An empty socket is ready only after shutdown, with which programs wake a receiver.
  if (size < 0) return is_ready(fd, POLLIN) ? finish(thread, 0) : park_on_descriptor(thread, fd, POLLIN);
  Address sender;
  memcpy(&sender, socket->senders.bytes + socket->senders.start, sizeof sender);
  if (!(transfer->flags & MSG_PEEK)) {
    socket->senders.start += sizeof sender;
    socket->queued -= size + DATAGRAM_OVERHEAD;
    admit_surplus(socket);
  }
  long copied = MIN(size, transfer->size);
  if (!scatter_bytes(thread, transfer, copied)) return finish(thread, -EFAULT);
  write_message_header(thread, transfer, socket, &sender, copied < size ? MSG_TRUNC : 0);
  return finish_transfer(thread, transfer, transfer->flags & MSG_TRUNC ? size : copied);
}

bool admit_datagram(const Arrival *arrival) {
  Socket *receiver = arrival->receiver;
  long queued = receiver->queued + arrival->size + DATAGRAM_OVERHEAD;
  bool fits = receiver->queued == 0 || queued <= buffer_size(receiver, SO_RCVBUF, SYSTEM_BUFFER_SIZE);
  if (!fits) return false;
  SCOPED_FD sender = MUST(socket(AF_UNIX, SOCK_DGRAM, 0));
  if (connect_to_name(sender, receiver->id) < 0) return true;
  // The Unix socket also limits the number of datagrams.
  if (send(sender, arrival->bytes, arrival->size, MSG_DONTWAIT) < 0) return errno != EAGAIN;
  enqueue(&receiver->senders, (const char *)&arrival->from, sizeof arrival->from);
  receiver->queued = queued;
  return true;
}

void deliver_datagram(const char *const *arguments, const Frame *frame) {
  Address from = parse_address(arguments[0], arguments[1]);
  Socket *receiver = find_receiver(SOCK_DGRAM, from, parse_address(arguments[2], arguments[3]));
  if (receiver) offer_arrival((Arrival){receiver, .from = from, .bytes = frame->payload, .size = frame->size});
  else send_frame("refused %s %s %s %s", arguments[2], arguments[3], arguments[0], arguments[1]);
}

// A Unix datagram socket gets an error, and so POLLERR, when its peer disconnects with unread data. This empties its own queue.
static void raise_poll_error(const Socket *target) {
  enum { PEER_ID = -1 };
  SCOPED_FD fd = borrow_socket(target);
  if (fd < 0) return;
  SCOPED_FD peer = MUST(socket(AF_UNIX, SOCK_DGRAM, 0));
  MUST(bind_to_name(peer, PEER_ID));
  MUST(connect_to_name(peer, target->id));
  MUST(connect_to_name(fd, PEER_ID));
  send(fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  struct sockaddr nobody = {.sa_family = AF_UNSPEC};
  MUST(connect(peer, &nobody, sizeof nobody));
  MUST(connect(fd, &nobody, sizeof nobody));
}

void deliver_port_refusal(const char *const *arguments) {
  Socket *sender =
      find_receiver(SOCK_DGRAM, parse_address(arguments[0], arguments[1]), parse_address(arguments[2], arguments[3]));
  if (!sender || sender->state != CONNECTED) return;
  sender->error = ECONNREFUSED;
  // A socket with unread datagrams is ready anyway.
  if (sender->queued == 0) raise_poll_error(sender);
}
