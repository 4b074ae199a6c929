#include "probe.h"
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>

static char large[1 << 20];

static void drain(int fd) {
  while (read(fd, large, 5000) > 0) continue;
}

PROBE(pipes) {
  int ends[2], count;
  CALL(pipe2, ends, O_NONBLOCK);
  CALL(read, ends[0], large, 1);
  CALL(pipe, ends);
  CALL(read, ends[0], large, 0);
  CALL(read, ends[1], large, 1);
  CALL(write, ends[0], large, 1);
  CALL(pread64, ends[0], large, 1, 0);
  LATER(write(ends[1], "abc", 3));
  CALL(read, ends[0], large, 1);
  CALL(ioctl, ends[0], FIONREAD, &count);
  CALL(ioctl, ends[0], TCGETS, large);
  SHOW(count);
  LATER(close(ends[1]), drain(ends[0]));
  CALL(write, ends[1], large, sizeof large);
  CALL(writev, ends[1], (struct iovec[]){{large, 70000}, {large, 70000}}, 2);
  pipe(ends);
  close(ends[0]);
  count_signal(SIGPIPE, 0);
  CALL(write, ends[1], "x", 1);
  CALL(write, ends[1], large, sizeof large);
  SHOW(signal_count);
}

PROBE(event_counters) {
  uint64_t value = 3;
  CALL(read, TRY(eventfd2, 0, EFD_NONBLOCK), &value, 8);
  int fd = (int)TRY(eventfd, 0);
  LATER(write(fd, &value, 8));
  CALL(read, fd, &value, 8);
  CALL(read, fd, &value, 4);
}

PROBE(polling) {
  int ends[2];
  pipe(ends);
  struct pollfd fds[] = {{ends[0], POLLIN, 0}, {-1, POLLIN, 0}, {BAD_FD, POLLIN, 0}};
  long start = read_clock(CLOCK_MONOTONIC);
  CALL(poll, fds, 2, 0);
  CALL(poll, fds, 2, 2);
  SHOW(read_clock(CLOCK_MONOTONIC) - start >= 2000000);
  CALL(poll, fds, 3, -1);
  SHOW(fds[2].revents);
  CALL(poll, BAD_ADDRESS, 1, -1);
  CALL(ppoll, fds, 2, MILLISECOND);
  CALL(ppoll, fds, 2, BAD_TIME);
  LATER(write(ends[1], "x", 1));
  CALL(ppoll, fds, 2, MINUTE);
  SHOW(fds[0].revents);
}

PROBE(selecting) {
  int ends[2];
  pipe(ends);
  uint64_t set = 1UL << ends[0];
  struct timeval timeout = {0, 1000};
  CALL(select, 64, &set, NULL, NULL, &timeout);
  SHOW(set + timeout.tv_usec);
  CALL(select, -1, NULL, NULL, NULL, NULL);
  CALL(pselect6, 0, NULL, NULL, NULL, MILLISECOND);
  CALL(pselect6, 0, NULL, NULL, NULL, BAD_TIME);
  set = 1UL << 60;
  CALL(select, 64, &set);
  set = 1UL << ends[0];
  timeout.tv_sec = 1000;
  LATER(write(ends[1], "x", 1));
  CALL(select, 64, &set, NULL, NULL, &timeout);
  SHOW(timeout.tv_sec > 500 && timeout.tv_sec < 1000);
}

PROBE(epoll) {
  int ends[2];
  pipe(ends);
  struct epoll_event event = {EPOLLIN | EPOLLET, {.u64 = 7}};
  CALL(epoll_create, 0);
  long fd = TRY(epoll_create1, 0);
  CALL(epoll_ctl, fd, EPOLL_CTL_ADD, ends[0], &event);
  CALL(epoll_wait, fd, &event, 1, 0);
  CALL(epoll_wait, fd, &event, 0, -1);
  CALL(epoll_wait, BAD_FD, &event, 1, -1);
  CALL(epoll_wait, ends[0], &event, 1, -1);
  LATER(write(ends[1], "x", 1));
  CALL(epoll_pwait, fd, &event, 1, -1);
  SHOW(event.data.u64);
  CALL(epoll_wait, fd, &event, 1, 1);
  CALL(epoll_pwait2, fd, &event, 1, MILLISECOND);
}

static int words[2];

static void *await_wake(void *unused) {
  syscall(SYS_futex, words, FUTEX_WAIT_BITSET_PRIVATE, 0, NULL, NULL, 1);
  return unused;
}

PROBE(futexes) {
  CALL(futex, words, FUTEX_WAIT_PRIVATE, 1);
  CALL(futex, words, FUTEX_WAIT_PRIVATE, 0, MILLISECOND);
  CALL(futex, words, FUTEX_WAIT_PRIVATE, 0, BAD_TIME);
  CALL(futex, BAD_ADDRESS, FUTEX_WAIT_PRIVATE, 0);
  CALL(futex, (char *)words + 1, FUTEX_WAIT_PRIVATE, 0, MILLISECOND);
  CALL(futex, words, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, MINUTE, NULL, -1);
  CALL(futex, words, FUTEX_WAIT_BITSET, 0, MILLISECOND, NULL, 0);
  CALL(futex, words, FUTEX_WAKE_PRIVATE, 1);
  CALL(futex, words, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, words + 1, 5);
  pthread_t thread;
  pthread_create(&thread, NULL, await_wake, NULL);
  while (syscall(SYS_futex, words, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, words + 1, 0) == 0) usleep(1000);
  CALL(futex, words, FUTEX_WAKE_PRIVATE, 1);
  CALL(futex, words + 1, FUTEX_WAKE_BITSET_PRIVATE, 1, NULL, NULL, 2);
  CALL(futex, words + 1, FUTEX_WAKE_PRIVATE, 9);
  SHOW(pthread_join(thread, NULL));
}

static void *lock_with_priority(void *unused) {
  CALL(futex, words, FUTEX_UNLOCK_PI_PRIVATE);
  CALL(futex, words, FUTEX_TRYLOCK_PI_PRIVATE);
  CALL(futex, words, FUTEX_LOCK_PI_PRIVATE, 0, MILLISECOND);
  return unused;
}

PROBE(priority_futexes) {
  pthread_t thread;
  CALL(futex, words, FUTEX_LOCK_PI_PRIVATE);
  CALL(futex, words, FUTEX_LOCK_PI_PRIVATE);
  pthread_create(&thread, NULL, lock_with_priority, NULL);
  pthread_join(thread, NULL);
  CALL(futex, words, FUTEX_UNLOCK_PI_PRIVATE);
  SHOW(words[0]);
}

PROBE(shared_futexes) {
  int *word = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  LATER(while (syscall(SYS_futex, word, FUTEX_WAKE, 1) == 0) usleep(1000));
  CALL(futex, word, FUTEX_WAIT, 0, MINUTE);
}

PROBE(interruptions) {
  int ends[2];
  pipe(ends);
  struct timespec left = {0};
  interrupt_repeatedly(0);
  CALL(read, ends[0], large, 1);
  CALL(futex, words, FUTEX_WAIT_PRIVATE, 0);
  CALL(pause);
  interrupt_repeatedly(SA_RESTART);
  CALL(nanosleep, MINUTE, &left);
  SHOW(left.tv_sec > 0 && left.tv_sec <= 60);
  CALL(poll, NULL, 0, -1);
  CALL(select, 0);
  CALL(epoll_wait, epoll_create1(0), large, 1, -1);
  LATER(write(ends[1], "x", 1));
  CALL(read, ends[0], large, 1);
  long count = write(ends[1], large, sizeof large);
  SHOW(count > 0 && count < (long)sizeof large);
}

PROBE(socket_pairs) {
  int ends[2];
  char text[8] = "";
  struct mmsghdr message = {.msg_hdr = {.msg_iov = &(struct iovec){text, 4}, .msg_iovlen = 1}};
  CALL(socketpair, AF_UNIX, SOCK_STREAM, 0, ends);
  CALL(recvfrom, ends[0], text, 4, MSG_DONTWAIT);
  LATER(write(ends[1], "ab", 2), usleep(2000), write(ends[1], "cd", 2));
  CALL(recvfrom, ends[0], text, 1, MSG_PEEK);
  CALL(recvfrom, ends[0], text, 4, MSG_WAITALL);
  CALL(sendmsg, ends[1], &message.msg_hdr);
  CALL(recvmsg, ends[0], &message.msg_hdr);
  SHOW_TEXT(text);
  CALL(setsockopt, ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  CALL(read, ends[0], text, 1);
  LATER(close(ends[0]), drain(ends[1]));
  CALL(sendto, ends[0], large, sizeof large);
  CALL(shutdown, ends[0], SHUT_WR);
  CALL(sendto, ends[0], "x", 1, MSG_NOSIGNAL);
}

PROBE(message_batches) {
  int ends[2];
  struct iovec part = {large, 4};
  struct mmsghdr one = {.msg_hdr = {.msg_iov = &part, .msg_iovlen = 1}}, two[] = {one, one};
  socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
  CALL(recvmmsg, ends[0], two, 2, MSG_DONTWAIT);
  CALL(sendmmsg, BAD_FD, &one, 1);
  CALL(sendmmsg, ends[1], &one, 1);
  CALL(recvmmsg, ends[0], two, 2, MSG_WAITFORONE);
  SHOW(one.msg_len + two[0].msg_len);
}

PROBE(named_sockets) {
  struct sockaddr_un address = {AF_UNIX, "socket"}, found;
  socklen_t length = sizeof found;
  int server = (int)TRY(socket, AF_UNIX, SOCK_STREAM), client = socket(AF_UNIX, SOCK_STREAM, 0), type;
  CALL(connect, client, &address, sizeof address);
  CALL(bind, server, &address, sizeof address);
  CALL(connect, client, &address, sizeof address);
  CALL(accept, server);
  CALL(listen, server, 4);
  LATER((void)connect(client, (struct sockaddr *)&address, sizeof address));
  TRY(accept4, server, NULL, NULL, SOCK_CLOEXEC);
  CALL(getsockname, server, &found, &length);
  CALL(getpeername, client, &found, &length);
  SHOW_TEXT(found.sun_path);
  CALL(getsockopt, client, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  SHOW(type);
  CALL(rename, "socket", "moved");
  CALL(unlink, "moved");
  CALL(bind, socket(AF_UNIX, SOCK_STREAM, 0), &address, sizeof address);
}
