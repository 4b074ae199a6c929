// TCP and UDP. The program gets a Unix socket in place of each, so the kernel still buffers and polls, but no packet
// exists. The link holds the other end, and exchanges the bytes with the simulator.
#pragma once
#include <netinet/in.h>
#include <sys/socket.h>

#include "files/files.h"

// An IPv4 host is mapped into IPv6. The port is in the machine's byte order.
typedef struct {
  struct in6_addr host;
  int port;
} Address;

typedef struct {
  int level, name;
  socklen_t size;
  char value[32];
} SocketOption;

typedef struct Socket {
  long id;  // Even, or odd if the simulator has chosen it for an incoming connection.
  int family, type;
  enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, REFUSED, RESET } state;
  Address local, peer;
  int error;  // See SO_ERROR.
  SocketOption *options;
  int option_count;
  struct Socket *next_bound;
  // From a listener, its connections that have not been accepted yet.
  struct Socket *next_waiting;
  long backlog;
  // The number of those connections, or the memory of the unread datagrams.
  long queued;
  long surplus_count;
  Queue senders;  // The address of each unread datagram.

  bool has_chosen_port;  // The program has bound it to a port other than 0.
  struct Socket *next_holder;
  long time_wait_ends;

  int descriptor;          // The program's number for a connection when it got it, or -1.
  int far_end;             // The link's end of a connection, or -1.
  struct Socket *partner;  // The other end, if it is on this machine.
  Queue unread;
  long sent;
  long credit;      // How many more bytes may be sent.
  long own_credit;  // The part of that which stands for the send buffer.
  long window;      // How many bytes the peer may send ahead.
  long consumed;    // Bytes received, for which the peer has not been given credit yet.
  bool has_sent_fin, has_received_fin, has_passed_fin, is_connect_reported, is_window_full;
} Socket;

// addresses.c
extern Address own_address;
Address parse_address(const char *host, const char *port);
typedef struct {
  char text[INET6_ADDRSTRLEN + 8];
} AddressText;
// Returns `HOST PORT`, for a frame.
AddressText format_address(Address address);
// Returns 0 or a negative errno.
long read_address(const Thread *thread, const Socket *socket, long at, long length, Address *address);
bool write_address(const Thread *thread, const Socket *socket, const Address *address, long at, long length_at);
// Completes the results of a call that receives. `sender` may be NULL.
void write_message_header(const Thread *thread, const Transfer *transfer, const Socket *socket, const Address *sender, int flags);
bool is_ipv4(Address address);
bool is_wildcard(Address address);
bool is_loopback(Address address);
bool is_same_host(Address a, Address b);
// Replaces a wildcard in `peer`, and returns the address from which the socket reaches it.
Address route(const Socket *socket, Address *peer);

// interfaces.c
void start_network(void);
Handler query_interface;

// ports.c
// These use the name in the abstract namespace that a bound socket has. The ID 0 names the link's own listener.
int bind_to_name(int fd, long id);
int connect_to_name(int fd, long id);
// Binds a socket, to a free port if that is 0. Returns 0 or a negative errno.
long claim_port(Socket *socket, int fd, Address address);
bool is_port_taken(const Socket *socket, Address address);
int choose_free_port(const Socket *socket, Address address);
Socket *find_receiver(int type, Address from, Address to);
// Returns SO_REUSEADDR and SO_REUSEPORT as bits.
int reuse_bits_of(const Socket *socket);
// Makes a connection keep its local port while it is open or in TIME_WAIT.
void hold_port(Socket *connection);

// surplus.c
// A connection or a datagram for a socket.
typedef struct {
  Socket *receiver;
  long id;  // That of a connection.
  Address from, to;
  char *bytes;  // Those of a datagram.
  long size;
} Arrival;
// Passes it to its receiver, or keeps a copy if that has no room.
void offer_arrival(Arrival arrival);
// Call this when the program has taken something from the receiver's queue.
void admit_surplus(Socket *receiver);
// Forgets a connection that its client has given up.
void withdraw_surplus(long id);
void drop_surplus(void);

// sockets.c
Socket *create_socket_state(long id, int family, int type);
// Returns NULL unless the descriptor stands for a TCP or UDP socket.
Socket *socket_of(int fd);
// Returns false unless the address is that of a Unix socket with a path.
bool read_socket_path(const Thread *thread, long address, long length, char path[PATH_MAX]);
// A start-up may create and bind sockets. These serve it and its snapshot.
bool binds_any_loopback_port(const Thread *thread, const long *args);
void restore_socket(const Thread *thread, long fd, int family, int type);
void restore_binding(const Thread *thread, const long *args);
// Returns a copy of the program's descriptor for a connection, or -1.
int borrow_socket(const Socket *socket);
int take_socket_error(Socket *socket, int fd);
// Refuses the program if the address is that of a Unix socket of the host.
void refuse_outside_socket(const Thread *thread, long address, long length);
Handler create_socket, bind_socket, listen_on_socket, connect_socket, accept_connection, get_socket_address;

// options.c
// Returns the option as the program has set it, or NULL.
const void *find_option_value(const Socket *socket, int level, int name);
int integer_option(const Socket *socket, int level, int name, int otherwise);
// Returns the size that the program has set with SO_SNDBUF or SO_RCVBUF, after the kernel has limited and doubled it.
long buffer_size(const Socket *socket, int name, long otherwise);
// Gives a Unix socket a send buffer of that size.
void set_send_buffer(int fd, long size);
void copy_options(Socket *to, const Socket *from);
// Gives a new Unix socket the options that it has to apply itself.
void apply_options(const Socket *socket, int fd);
void report_timeouts(const Socket *socket);
Handler set_socket_option, get_socket_option;

// streams.c
// The send buffer of each end, whatever the host's default.
enum { STREAM_BUFFER_SIZE = 192 << 10 };
void start_streams(void);
void open_stream(Socket *socket, int fd);
// Answers a connection. Returns false instead if the listener's backlog is full.
bool admit_connection(const Arrival *arrival);
void reset_stream(Socket *socket);
// Whether the program still has the connection, or has left data in it.
bool is_stream_open(const Socket *socket);
// Applies a change of SO_SNDBUF or SO_RCVBUF.
void resize_stream(Socket *socket);
// Sends the transfer buffer without the Unix socket, whose draining would wake the program. Returns false if it must queue there.
bool send_at_once(Socket *socket, long size);
void apply_stream_frame(const char *const *arguments, const Frame *frame);
// Sends what the program has written, and passes on what it has made room for.
void move_stream_bytes(void);
// The same, once the program has had its turn. This also drops what it has not made room for.
void pump_streams(void);

// send-queue.c
// A stop at every `close` is costly, so only a process that has set a linger time gets it.
void prepare_to_linger(Thread *thread, const Socket *socket);
Handler query_send_queue, close_descriptor;

// datagrams.c
// The usual value of the sysctls net.core.rmem_default, rmem_max, wmem_default and wmem_max.
enum { SYSTEM_BUFFER_SIZE = 212992 };
// Returns false if the receive buffer is full.
bool admit_datagram(const Arrival *arrival);
Outcome send_datagram(Thread *thread, int fd, Socket *socket, const Transfer *transfer);
Outcome receive_datagram(Thread *thread, int fd, Socket *socket, const Transfer *transfer);
void deliver_datagram(const char *const *arguments, const Frame *frame);
// As in Linux, only a connected socket learns that its datagram found a closed port.
void deliver_port_refusal(const char *const *arguments);
