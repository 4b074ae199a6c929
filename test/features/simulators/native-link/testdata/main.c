// probes NAME: runs one probe.
#include "probe.h"

static struct {
  const char *name;
  void (*run)(void);
} probes[256];
static int probe_count;

_Thread_local volatile sig_atomic_t signal_count;

void add_probe(const char *name, void (*run)(void)) {
  probes[probe_count].name = name;
  probes[probe_count++].run = run;
}

long print_result(const char *call, long result, int shows_value) {
  if (result == -1) fprintf(stderr, "%s: %s\n", call, strerror(errno));
  else if (shows_value) fprintf(stderr, "%s = %ld\n", call, result);
  else fprintf(stderr, "%s succeeds\n", call);
  return result;
}

void show_file(const char *path) {
  char text[64] = "";
  int fd = open(path, O_RDONLY);
  long count = read(fd, text, sizeof text - 1);
  for (long i = 0; i < count; i++)
    if (text[i] == 0) text[i] = '.';
  fprintf(stderr, "%s holds %ld: \"%s\"\n", path, (long)lseek(fd, 0, SEEK_END), text);
  close(fd);
}

int create_file(const char *path, const char *text) {
  int fd = open(path, O_CREAT | O_RDWR | O_TRUNC, 0644);
  write(fd, text, strlen(text));
  return fd;
}

static void on_signal(int number) {
  (void)number;
  signal_count++;
}

void count_signal(int number, int flags) {
  sigaction(number, &(struct sigaction){.sa_handler = on_signal, .sa_flags = flags}, NULL);
}

sigset_t block_signal(int number) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  sigprocmask(SIG_BLOCK, &set, NULL);
  return set;
}

void interrupt_repeatedly(int flags) {
  count_signal(SIGALRM, flags);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 2000}, {0, 2000}}, NULL);
}

long read_clock(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

int main(int count, char **arguments) {
  const char *folder = getenv("TOUCHSTONE_DATA_DIR");
  if (count != 2 || folder == NULL || chdir(folder) != 0) return 2;
  umask(022);
  for (int i = 0; i < probe_count; i++) {
    if (strcmp(probes[i].name, arguments[1]) != 0) continue;
    probes[i].run();
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    fputs("done\n", stderr);
    // The simulator compares the data folder with its disk only if the program is still running.
    getchar();
    return 0;
  }
  return 2;
}
