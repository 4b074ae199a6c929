// Says where a thread is, for the report of a crash or a hang.
#include "threads/threads.h"

enum { MAX_STACK_WORDS = 512, MAX_STACK_PLACES = 24 };

// Without tables for unwinding, any word that follows a `call rel32` or `call [rip+disp32]` counts as a return address.
static bool follows_call(const Thread *thread, long address) {
  uint8_t code[6];
  return READ(thread, address - sizeof code, code) && (code[1] == 0xe8 || (code[0] == 0xff && code[1] == 0x15));
}

void report_stack(const Thread *thread, int signal) {
  static char text[MAX_STACK_PLACES * (PATH_MAX + 32)];
  long size = 0;
  long address = (long)thread->registers.rip;
  for (long word = 0, count = 0; word < MAX_STACK_WORDS && count < MAX_STACK_PLACES; word++) {
    long offset;
    const char *path = find_code_file(thread, address, &offset);
    if (path && (word == 0 || follows_call(thread, address))) {
      size += snprintf(text + size, sizeof text - size, "%ld %s\n", word == 0 ? offset : offset - 1, path);
      count++;
    }
    if (!READ(thread, thread->registers.rsp + 8 * word, address)) break;
  }
  // A long computation is noticed in real time, so this frame must not affect the time of the step.
  long previous = last_frame_at;
  send_payload(text, size, "stack %d", signal);
  last_frame_at = previous;
  flush_frames();
}
