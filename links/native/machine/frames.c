// The framing of the lockstep protocol.
#include <ctype.h>
#include <stdarg.h>

#include "machine/machine.h"

static FILE *from_simulator;
static FILE *to_simulator;
long last_frame_at;
int calling_pid;

void open_frames(const char *input_path, const char *output_path) {
  static char buffer[1 << 16];
  from_simulator = fopen(input_path, "re");
  to_simulator = fopen(output_path, "we");
  if (!from_simulator || !to_simulator) {
    perror("native-link");
    _exit(2);
  }
  setvbuf(to_simulator, buffer, _IOFBF, sizeof buffer);
}

void flush_frames(void) {
  if (fflush(to_simulator) != 0) _exit(1);
}

bool receive_frame(Frame *frame) {
  flush_frames();
  return read_frame(from_simulator, frame);
}

bool read_frame(FILE *input, Frame *frame) {
  if (!fgets(frame->line, sizeof frame->line, input)) return false;
  char *length = strrchr(frame->line, ' ');
  if (!length) return false;
  *length = '\0';
  frame->size = parse_number(length + 1);
  char *rest = frame->line;
  for (int i = 0; i < MAX_FRAME_WORDS; i++) frame->words[i] = rest ? strsep(&rest, " ") : "";
  frame->payload = resize(frame->payload, frame->size + 1);
  frame->payload[frame->size] = '\0';
  return (long)fread(frame->payload, 1, frame->size, input) == frame->size;
}

void send_frame(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  vfprintf(to_simulator, format, arguments);
  va_end(arguments);
  fputs(" 0\n", to_simulator);
  last_frame_at = shared->now;
}

void send_payload(const void *payload, long size, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  vfprintf(to_simulator, format, arguments);
  va_end(arguments);
  fprintf(to_simulator, " %ld\n", size);
  fwrite(payload, 1, size, to_simulator);
  if (shared) last_frame_at = shared->now;
}

const Frame *await_answer(void) {
  static Frame answer;
  if (!receive_frame(&answer) || !equals(answer.words[0], "answer")) _exit(1);
  return &answer;
}

const Frame *ask_simulator(const char *question) {
  long previous = last_frame_at;
  send_frame("ask %s", question);
  last_frame_at = previous;
  return await_answer();
}

const char *name_calling_program(void) {
  static char path[PATH_MAX];
  char link[32];
  snprintf(link, sizeof link, "/proc/%d/exe", calling_pid);
  long length = readlink(link, path, sizeof path - 1);
  if (length <= 0) return "-";
  path[length] = '\0';
  for (char *at = path; *at != '\0'; at++)
    if (!isgraph((unsigned char)*at)) *at = '?';
  return basename(path);
}

void refuse(const char *code, const char *format, ...) {
  char detail[PATH_MAX];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(detail, sizeof detail, format, arguments);
  va_end(arguments);
  send_payload(detail, (long)strlen(detail), "unsupported %s %s", code, name_calling_program());
  flush_frames();
  _exit(1);
}

long require(long result, const char *code, const char *step) {
  if (result == -1) refuse(code, "%s: %m", step);
  return result;
}
