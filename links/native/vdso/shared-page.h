// The memory that the link shares with every process of its machine. It follows the code of the vDSO.
#pragma once
#include <time.h>

#define VDSO_ADDRESS 0x6f0000000000L
#define VDSO_CODE_SIZE 0x4000L
#define VDSO_SIZE 0x25000L
#define SHARED_PAGE_ADDRESS (VDSO_ADDRESS + VDSO_CODE_SIZE)
// The rest of the mapping holds the code that counts bytecodes. See threads/bytecodes.c.
#define STUBS_ADDRESS (SHARED_PAGE_ADDRESS + 0x1000L)

#define MICROSECOND 1000L
#define MILLISECOND 1000000L
#define SECOND 1000000000L
// The time that a reading of the clock takes, so that no two are equal.
#define READING_TIME 50
// These are for pass_reading_time. The doublings lead to 1.6 µs, 0.1 ms, 13 ms and 420 ms.
enum { FAST_READINGS = 8, LASTING_DOUBLINGS = 5, SERVING_DOUBLINGS = 11, RUNTIME_DOUBLINGS = 18, BOOT_DOUBLINGS = 23 };
// These are for steep_reading_time. The doublings lead to 3.3 ms.
enum { STEEP_DOUBLINGS = 16, STEEP_READINGS = 10, STEEP_BUDGETS = 61, STEEP_TIME_DIVISOR = 100 };
#define STEEP_BUDGET_WINDOW (4 * SECOND)
enum { OPCODE_COUNT = 256 };

typedef struct {
  long now;          // The monotonic clock, in ns.
  long wall_offset;  // The wall clock minus the monotonic one.
  long started_at;
  long uptime_offset;  // What the program's monotonic clock shows, minus `now`.
  long call_and_trap;  // Code with which the link makes a thread perform a call.
  long readings_left;  // A thread that has used these up is waiting for the clock, and must yield.
  int exec_error;      // Why the first process could not start its program.
  char path[64];       // A path that the link passes to a call in place of the program's.
  // These are for pass_reading_time. A streak is the readings in a row, without a stop, at the same two depths of the stack.
  long streak, streak_depths[2], last_reading_at, boots_until;
  bool has_threads;
  bool allows_steep_streaks, is_streak_steep;
  long steep_spent_until[STEEP_BUDGETS];
  // These describe the running thread, if it runs Python.
  int bytecodes_left;
  bool has_run_opcode[OPCODE_COUNT];
} SharedPage;

// Python's runtime has no loops that read the clock, so its streaks can rise faster, also while the machine serves. A loop that
// doubles the cost of a hash then measures 3 ms in its ninth round. Other loops look the same, so each depth of the stack may
// spend only a hundredth of the time in this way.
static inline long steep_reading_time(SharedPage *page, long depth) {
  long index = page->streak - FAST_READINGS;
  if (!page->allows_steep_streaks || index < 0 || index >= STEEP_READINGS) return 0;
  long *spent_until = &page->steep_spent_until[depth % STEEP_BUDGETS];
  if (*spent_until < page->now) *spent_until = page->now;
  if (index == 0) page->is_streak_steep = *spent_until < page->now + STEEP_BUDGET_WINDOW;
  if (!page->is_streak_steep) return 0;
  long time = (long)READING_TIME << (2 * index < STEEP_DOUBLINGS ? 2 * index : STEEP_DOUBLINGS);
  *spent_until += STEEP_TIME_DIVISOR * time;
  return time;
}

// Computing takes no virtual time, so a loop that doubles its work until that takes measurable time would never end. In a
// streak, the time of a reading therefore doubles with every second one, as that work does, and then falls back. Any other loop
// that reads the clock looks the same, so the peak is high only while no one waits for the machine. Runtimes with threads have
// such loops in their collectors and compilers, even then. A booting machine without threads doubles the time with every reading,
// so that a loop which starts with much work also reaches that peak in time.
static inline void pass_reading_time(SharedPage *page, long depth) {
  bool is_known = depth == page->streak_depths[0] || depth == page->streak_depths[1];
  if (!is_known || page->now != page->last_reading_at) page->streak = 0;
  if (depth != page->streak_depths[0]) page->streak_depths[1] = page->streak_depths[0];
  page->streak_depths[0] = depth;
  long peak = page->now >= page->boots_until ? SERVING_DOUBLINGS : page->has_threads ? RUNTIME_DOUBLINGS : BOOT_DOUBLINGS;
  long doublings = page->streak < FAST_READINGS ? 0 : (page->streak - FAST_READINGS) / (peak == BOOT_DOUBLINGS ? 1 : 2);
  page->now += (long)READING_TIME << (doublings <= peak ? doublings : LASTING_DOUBLINGS);
  page->now += steep_reading_time(page, depth);
  page->streak++;
  page->last_reading_at = page->now;
}

static inline bool is_wall_clock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

static inline bool is_cpu_clock(int clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0;
}

static inline bool is_valid_clock(int clock) { return clock <= CLOCK_BOOTTIME_ALARM || clock == CLOCK_TAI; }

// Computing takes no virtual time, so a CPU clock shows the age of the incarnation.
static inline long read_clock(const SharedPage *page, int clock) {
  if (is_wall_clock(clock)) return page->now + page->wall_offset;
  return is_cpu_clock(clock) ? page->now - page->started_at : page->now + page->uptime_offset;
}
