// UDP. In the Unix socket, each datagram begins with its sender's address. There is no ICMP, as behind a firewall.
#include "network/network.h"

enum { MAX_DATAGRAM = 65507 };

Outcome send_datagram(Thread *thread, int fd, Socket *socket, const Transfer *transfer) {
  if (transfer->flags & MSG_MORE) refuse_variant(thread, transfer->flags);
  Address to = socket->peer;
  long error = socket->state == CONNECTED ? 0 : -EDESTADDRREQ;
  if (transfer->address != 0) error = read_address(thread, socket, transfer->address, transfer->address_length, &to);
  if (error < 0) return finish(thread, error);
  if (transfer->size > MAX_DATAGRAM) return finish(thread, -EMSGSIZE);
  if (!gather_bytes(thread, transfer, transfer->size)) return finish(thread, -EFAULT);
  if (socket->local.port == 0) claim_port(socket, fd, socket->local);
  Address from = route(socket, &to);
  send_payload(transfer_buffer(), transfer->size, "datagram %s %s", format_address(from).text, format_address(to).text);
  return finish_transfer(thread, transfer, transfer->size);
}

Outcome receive_datagram(Thread *thread, int fd, const Socket *socket, const Transfer *transfer) {
  Address sender;
  struct iovec parts[] = {{&sender, sizeof sender}, {transfer_buffer(), MAX_DATAGRAM}};
  struct msghdr message = {.msg_iov = parts, .msg_iovlen = COUNT_OF(parts)};
  long size = recvmsg(fd, &message, (transfer->flags & MSG_PEEK) | MSG_DONTWAIT) - (long)sizeof sender;
  if (size < 0 && !may_block(fd, transfer)) return finish(thread, -EAGAIN);
  // An empty socket is ready only after shutdown, with which programs wake a receiver.
  if (size < 0) return is_ready(fd, POLLIN) ? finish(thread, 0) : park_on_descriptor(thread, fd, POLLIN);
  long copied = MIN(size, transfer->size);
  if (!scatter_bytes(thread, transfer, copied)) return finish(thread, -EFAULT);
  write_message_header(thread, transfer, socket, &sender, copied < size ? MSG_TRUNC : 0);
  return finish_transfer(thread, transfer, transfer->flags & MSG_TRUNC ? size : copied);
}

void deliver_datagram(const char *const *arguments, const Frame *frame) {
  Address from = parse_address(arguments[0], arguments[1]);
  const Socket *receiver = find_receiver(SOCK_DGRAM, from, parse_address(arguments[2], arguments[3]));
  SCOPED_FD sender = MUST(socket(AF_UNIX, SOCK_DGRAM, 0));
  if (!receiver || connect_to_name(sender, receiver->id) < 0) return;
  struct iovec parts[] = {{&from, sizeof from}, {frame->payload, frame->size}};
  // A full queue drops it.
  sendmsg(sender, &(struct msghdr){.msg_iov = parts, .msg_iovlen = COUNT_OF(parts)}, MSG_DONTWAIT);
}
