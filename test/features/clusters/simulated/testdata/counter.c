// A g-counter for one node, with a thread per request. Its argument selects a mistake.
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static long total;
static const char *mistake;

static int makes(const char *name) { return strcmp(mistake, name) == 0; }

static const char *field(const char *line, const char *key) { return strstr(line, key) + strlen(key); }

static long add(long delta) {
  pthread_mutex_lock(&mutex);
  long sum = total + delta;
  if (makes("race") && delta != 0) {
    pthread_mutex_unlock(&mutex);
    pthread_mutex_lock(&mutex);
  }
  total = sum;
  pthread_mutex_unlock(&mutex);
  return sum;
}

static void *handle(void *line) {
  char type[32], client[32], value[32] = "";
  sscanf(field(line, "\"type\":\""), "%31[^\"]", type);
  sscanf(field(line, "\"src\":\""), "%31[^\"]", client);
  if (strcmp(type, "add") == 0) add(atol(field(line, "\"delta\":")));
  if (strcmp(type, "read") == 0) sprintf(value, ",\"value\":%ld", add(0));
  printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%ld%s}}\n", client, type,
         atol(field(line, "\"msg_id\":")), value);
  fflush(stdout);
  free(line);
  return NULL;
}

static void *raise_flag(void *flag) {
  usleep(2000);
  *(volatile int *)flag = 1;
  return NULL;
}

static void await_other_thread(void) {
  static volatile int flag;
  pthread_create(&(pthread_t){0}, NULL, raise_flag, (void *)&flag);
  for (volatile long turns = 0; !flag; turns++) __builtin_ia32_pause();
}

// The simulator cannot find `rdrand` in generated code.
static void print_real_randomness(void) {
  char *code = mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  memcpy(code, "\x0f\xc7\xf0\xc3", 4);  // rdrand eax; ret
  total = ((unsigned (*)(void))code)();
  fprintf(stderr, "total %010ld\n", total);
}

int main(int count, char **arguments) {
  mistake = count > 1 ? arguments[1] : "";
  fputs("started\n", stderr);
  if (makes("unsupported")) syscall(SYS_sysfs, 3);
  if (makes("absent")) return syscall(SYS_io_uring_setup, 0, NULL) < 0;
  if (makes("volatile")) fsync(creat("/run/tmp/state", 0600));
  if (makes("lost")) open("/tmp/touchstone-private-state", O_RDWR | O_CREAT, 0600);
  if (makes("crash")) total = *arguments[count];
  if (makes("backoff")) await_other_thread();
  if (makes("rdrand")) print_real_randomness();
  while (makes("endless")) total++;
  // The host's files are not simulated, and a run's folder gains a log when the run ends.
  if (makes("unrepeatable")) total = access(arguments[2], F_OK) == 0 ? 1000 : 2000;
  for (char line[4096]; fgets(line, sizeof line, stdin);) {
    pthread_t thread;
    pthread_create(&thread, NULL, handle, strdup(line));
    pthread_detach(thread);
  }
}
