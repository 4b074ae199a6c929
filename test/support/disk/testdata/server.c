#include "server.h"
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>

enum { MAX_CLIENTS = 64 };

const char *style;
int count, elements[MAX_ELEMENTS];

long require(long result, const char *call) {
  if (result >= 0) return result;
  perror(call);
  exit(1);
}

static void answer(int client, const char *request) {
  static char text[12 * MAX_ELEMENTS];
  const char *element = strstr(request, "\"element\":");
  int length = sprintf(text, "{\"value\":[");
  if (element) {
    elements[count++] = atoi(strchr(element, ':') + 1);
    store();
  }
  for (int i = 0; i < count; i++) length += sprintf(text + length, i == 0 ? "%d" : ",%d", elements[i]);
  if (element) dprintf(client, "{}\n");
  else dprintf(client, "%s]}\n", text);
}

int main(int argc, char **argv) {
  style = argv[1];
  signal(SIGPIPE, SIG_IGN);
  recover();
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[3])), {inet_addr(argv[2])}};
  struct pollfd all[MAX_CLIENTS];
  FILE *inputs[MAX_CLIENTS];
  for (int i = 0; i < MAX_CLIENTS; i++) all[i] = (struct pollfd){i == 0 ? socket(AF_INET, SOCK_STREAM, 0) : -1, POLLIN};
  setsockopt(all[0].fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  MUST(bind(all[0].fd, (void *)&address, sizeof address));
  MUST(listen(all[0].fd, MAX_CLIENTS));
  while (poll(all, MAX_CLIENTS, -1) > 0) {
    int unused = 0;
    for (int i = 1; i < MAX_CLIENTS; i++) {
      char line[256];
      if (all[i].fd < 0) unused = i;
      else if (all[i].revents == 0) continue;
      else if (fgets(line, sizeof line, inputs[i]) && strchr(line, '\n')) answer(all[i].fd, line);
      else fclose(inputs[i]), all[i].fd = -1;
    }
    if (all[0].revents == 0 || unused == 0) continue;
    all[unused].fd = accept(all[0].fd, NULL, NULL);
    inputs[unused] = fdopen(all[unused].fd, "r");
  }
}
