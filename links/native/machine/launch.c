// Starts the program, in a state that does not depend on the shell from which Touchstone was started.
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include "files/files.h"

static int stdin_pipe;
static Queue unread_input;

void refill_stdin(void) {
  if (settings.has_terminal) type_next_line(&unread_input, stdin_pipe);
  else write_queue(&unread_input, stdin_pipe);
}

void append_to_stdin(const char *bytes, long size) {
  enqueue(&unread_input, bytes, size);
  refill_stdin();
}

static void set_limit(int resource, rlim_t value) { setrlimit(resource, &(struct rlimit){value, value}); }

[[noreturn]] static void become_program(const int stdio[3]) {
  // The link writes this byte once it traces the process.
  char go;
  if (read(stdio[0], &go, 1) != 1) _exit(127);
  for (int fd = 0; fd < 3; fd++) dup2(stdio[fd], fd);
  syscall(SYS_close_range, 3, ~0U, 0);
  sigset_t none;
  sigemptyset(&none);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  set_limit(RLIMIT_NOFILE, MAX_DESCRIPTORS);
  set_limit(RLIMIT_STACK, 8 << 20);
  set_limit(RLIMIT_CORE, 0);
  environ = settings.environment.items;
  if (chdir(settings.cwd) == 0 && prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0 && install_filter() == 0)
    execvp(settings.arguments.items[0], settings.arguments.items);
  shared->exec_error = errno;
  _exit(127);
}

#define LAST_PID_FILE "/proc/sys/kernel/ns_last_pid"

void set_last_pid(long pid) {
  char text[24];
  snprintf(text, sizeof text, "%ld", pid);
  write_file(LAST_PID_FILE, text);
}

long read_last_pid(void) {
  char text[24] = "";
  SCOPED_FD file = open(LAST_PID_FILE, O_RDONLY);
  return file >= 0 && read(file, text, sizeof text - 1) > 0 ? parse_number(text) : 0;
}

static int create_output_pipe(const char *frame) {
  int ends[2];
  MUST(pipe(ends));
  capture_output(ends[1], frame);
  return ends[1];
}

static void create_output_files(void) {
  for (int i = 0; i < settings.outputs.count; i++) {
    char *frame;
    MUST(asprintf(&frame, "output %d", i));
    SCOPED_FD file = MUST(open(settings.outputs.items[i], O_WRONLY | O_CREAT, 0644));
    capture_output(file, frame);
  }
}

int launch_program(void) {
  int input[2];
  MUST(pipe(input));
  stdin_pipe = input[1];
  MUST(fcntl(stdin_pipe, F_SETFL, O_NONBLOCK));
  int stdio[3] = {input[0]};
  stdio[1] = create_output_pipe("stdout");
  stdio[2] = settings.has_terminal ? stdio[1] : create_output_pipe("log");
  for (int fd = 0; fd < 3 && settings.has_terminal; fd++) mark_as_terminal(stdio[fd]);
  create_output_files();
  // Programs take their process ID for a random seed or a unique name. On a kernel that cannot set it, it is always 2.
  set_last_pid(10000 + choose(10000));
  require(personality(ADDR_NO_RANDOMIZE), "ptrace", "personality");
  int pid = MUST(fork());
  if (pid == 0) become_program(stdio);
  seize_process(pid);
  append_to_stdin("", 1);
  return pid;
}
