// A set in memory, for one line of JSON per request: habits HOST PORT HABIT.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_CLIENTS = 1000, MEBIBYTE = 1 << 20 };

static const char *habit;
static char elements[1 << 16];
static struct pollfd all[MAX_CLIENTS];
static char lines[MAX_CLIENTS][256];

static int has(const char *name) { return strcmp(habit, name) == 0; }

static void fail(const char *why) {
  perror(why);
  exit(1);
}

static void use_memory(void) {
  // Neither reserved pages nor those that children share count several times.
  char *memory = mmap(NULL, 4096L * MEBIBYTE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  memset(memory, 1, (has("leak") ? 80L : 30L) * MEBIBYTE);
  for (int i = 0; i < 2; i++)
    if (fork() == 0) pause();
  // Memory is measured while the program computes.
  for (volatile long turns = 0; has("leak") || turns < 100000000;) turns++;
}

static void answer(int client, const char *request) {
  while (has("log-loop")) fputs("trying again\n", stderr);
  // Without the count, the machine would doze.
  for (volatile long tries = 0; has("file-loop"); tries++) stat("missing", &(struct stat){0}), write(client, "", 0);
  const char *element = strstr(request, "\"element\":");
  if (element) sprintf(elements + strlen(elements), ",%d", atoi(strchr(element, ':') + 1));
  if (element) dprintf(client, "{}\n");
  else dprintf(client, "{\"value\":[%s]}\n", elements + (elements[0] == ','));
}

static void serve(int index) {
  char *line = lines[index];
  long size = recv(all[index].fd, line + strlen(line), sizeof *lines - 1 - strlen(line), MSG_DONTWAIT);
  if (size == 0) {
    close(all[index].fd);
    all[index].fd = -1;
  } else if (strchr(line, '\n')) {
    answer(all[index].fd, line);
    memset(line, 0, sizeof *lines);
  } else if (size > 0 && has("unframed")) {
    fail("half a request");
  }
}

int main(int count, char **arguments) {
  habit = arguments[3];
  signal(SIGPIPE, SIG_IGN);
  if (has("leak") || has("share-memory")) use_memory();
  int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[2])), {inet_addr(arguments[1])}};
  if (!has("no-reuse")) setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0) fail("bind");
  // The clients then get negative credit.
  if (has("small-buffers")) setsockopt(listener, SOL_SOCKET, SO_RCVBUF, &(int){1}, sizeof(int));
  listen(listener, has("small-buffers") ? 1 : 64);
  all[0] = (struct pollfd){listener, POLLIN};
  for (int length = 1;;) {
    if (!has("busy-polling")) poll(all, length, -1);
    int client = accept(listener, NULL, NULL);
    if (client >= 0) all[length++] = (struct pollfd){client, POLLIN};
    for (int i = 1; i < length; i++)
      if (all[i].fd >= 0) serve(i);
  }
}
