// Tells from memory whether the threads that keep a machine busy make progress. See dozes.c.
//
// Any count, position or result of work keeps taking values that it has not had before. A loop that only waits has a limited
// stock of values, although its allocator may move them around. Progress is therefore a changed word with a value that is new.
// The count of an outer loop only takes values that the inner one has had, so a word that never turns around is progress too.
// Some words change in any loop, and do not count: readings of the clock, and CPython's garbage and its counts of bytecodes and
// of changes to dictionaries. Other such words hide a wait, which is then only more costly.
#include <math.h>

#include "threads/threads.h"

enum {
  MAX_KNOWN_VALUES = 1 << 14,
  VALUE_SLOTS = 2 * MAX_KNOWN_VALUES,
  MAX_NEW_VALUES = 4096,
  MAX_TRENDS = 4096,
  TREND_SLOTS = 2 * MAX_TRENDS,
  STEPS_OF_COUNT = 2,
  MAX_COPIED_SIZE = 128 << 20,
  RECENT_FLOATS = 16
};
// The layout of CPython's dictionaries and types, from 3.6 to 3.13. Later dictionaries have no version.
enum { TYPE_AT = 8, VERSION_AT = 24, TYPE_FLAGS_AT = 168, DICT_SUBCLASS_FLAG = 1 << 29 };

// A system call leaves the flags in r11, which then shows whether the link was single-stepping.
enum { FLAGS_REGISTER = offsetof(Registers, r11) / sizeof(uint64_t) };

typedef struct Sample {
  struct Sample *next;
  const Process *process;
  HeapCopy copy;
  long taken_at;
  uint64_t dict_version, thorough_version;  // The highest that has been seen, and had been at the last thorough look.
  bool has_opcode[OPCODE_COUNT];
  struct {
    double value;
    long seen_at;
  } floats[RECENT_FLOATS];
  long float_count;
  bool has_run, has_read_clock;  // Since it was taken.
} Sample;

// How the number in one place has moved. The place is an address in a process, a register or a descriptor.
typedef struct {
  uint64_t place, value;
  long rises, falls;
} Trend;

static Sample *samples;
// A hash set, in which 0 is a free slot.
static uint64_t known_values[VALUE_SLOTS];
static int known_count;
// A hash table, in which a free slot has the place 0.
static Trend trends[TREND_SLOTS];
static int trend_count;
// Since the last look.
static Progress kernel_progress;
// These describe the comparison that is under way.
static Sample *compared;
static struct {
  long address;
  uint64_t value;
  bool is_counting;
} new_values[MAX_NEW_VALUES];
static int new_count;

void forget_values(void) {
  if (known_count > 0) memset(known_values, 0, sizeof known_values);
  if (trend_count > 0) memset(trends, 0, sizeof trends);
  known_count = trend_count = 0;
}

void forget_samples(void) {
  while (samples) {
    Sample *sample = samples;
    samples = sample->next;
    drop_heap_copy(&sample->copy);
    free(sample);
  }
  forget_values();
}

long measure_samples(void) {
  long size = 0;
  for (const Sample *sample = samples; sample; sample = sample->next) size += sample->copy.size;
  return size;
}

void include_in_sample(const Thread *thread) {
  Sample *sample = samples;
  while (sample && sample->process != thread->process) sample = sample->next;
  if (!sample) {
    sample = allocate(sizeof *sample);
    *sample = (Sample){.next = samples, .process = thread->process};
    samples = sample;
  }
  sample->has_run = true;
  sample->has_read_clock |= shared->readings_left < allowed_readings;
  if (!thread->process->image.counts_bytecodes) return;
  for (int opcode = 0; opcode < OPCODE_COUNT; opcode++) sample->has_opcode[opcode] |= shared->has_run_opcode[opcode];
}

static uint64_t *find_value_slot(uint64_t value) {
  uint64_t slot = hash_bytes(0, &value, sizeof value) % VALUE_SLOTS;
  while (known_values[slot] != 0 && known_values[slot] != value) slot = (slot + 1) % VALUE_SLOTS;
  return &known_values[slot];
}

// Returns whether it is new. A full set takes no more.
static bool add_value(uint64_t value) {
  uint64_t *slot = find_value_slot(value);
  if (*slot == value) return false;
  if (++known_count <= MAX_KNOWN_VALUES) *slot = value;
  return true;
}

typedef enum { IN_MEMORY, IN_REGISTER, IN_DESCRIPTOR } PlaceKind;

static uint64_t hash_place(PlaceKind kind, long owner, long index) {
  long facts[] = {kind, owner, index};
  return hash_bytes(0, facts, sizeof facts);
}

// A full table takes no more places, which then seem never to move.
static Trend follow_trend(uint64_t place, uint64_t value) {
  uint64_t slot = place % TREND_SLOTS;
  while (trends[slot].place != 0 && trends[slot].place != place) slot = (slot + 1) % TREND_SLOTS;
  Trend *trend = &trends[slot];
  if (trend->place == 0) {
    if (trend_count == MAX_TRENDS) return (Trend){0};
    trend_count++;
    *trend = (Trend){.place = place, .value = value};
  }
  trend->rises += value > trend->value;
  trend->falls += value < trend->value;
  trend->value = value;
  return *trend;
}

static bool has_turned(Trend trend) { return trend.rises > 0 && trend.falls > 0; }

static bool is_steady(Trend trend) { return !has_turned(trend) && trend.rises + trend.falls >= STEPS_OF_COUNT; }

// A buffer of requests or replies fills and drains all the time. It reaches some levels only in rare schedules, so a new level
// is a count only if the buffer has always filled or always drained.
void include_descriptor(const Thread *thread, long fd, long unread, long position) {
  bool is_file = position >= 0;
  bool is_count = is_file || !has_turned(follow_trend(hash_place(IN_DESCRIPTOR, thread->process->pid, fd), unread));
  long facts[] = {fd, unread, position};
  if (add_value(hash_bytes(0, facts, sizeof facts))) kernel_progress = MAX(kernel_progress, is_count ? NEW_COUNT : NEW_VALUE);
}

static double as_double(uint64_t word) {
  double number;
  memcpy(&number, &word, sizeof number);
  return number;
}

// Whether a number has risen or fallen by about the time since `since`, in one of these units. A count
// that happens to do so stops after the first doze.
static bool has_moved_with_time(double change, long since, long smallest_unit, long largest_unit) {
  for (long unit = smallest_unit; unit <= largest_unit; unit *= 1000)
    if (fabs(fabs(change) * (double)unit - (double)(shared->now - since)) <= (double)(shared->now - compared->taken_at) / 2)
      return true;
  return false;
}

// CPython moves its floats around, so a duration is compared with the recent ones at any address.
static bool is_duration(double value) {
  if (!(fabs(value) > 1e-9 && fabs(value) < 1e13)) return false;
  bool is_found = false;
  for (int i = 0; i < MIN(compared->float_count, RECENT_FLOATS) && !is_found; i++) {
    long seen_at = compared->floats[i].seen_at;
    is_found = seen_at < shared->now && has_moved_with_time(value - compared->floats[i].value, seen_at, MILLISECOND, SECOND);
  }
  compared->floats[compared->float_count++ % RECENT_FLOATS] = (typeof(*compared->floats)){value, shared->now};
  return is_found;
}

static bool follows_clock(uint64_t old, uint64_t value) {
  // A count of calls rises like a clock of microseconds.
  if (!compared->has_read_clock) return false;
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    double age = (double)read_clock(shared, clock) - as_double(value) * SECOND;
    if (age >= -MICROSECOND && age <= (double)(shared->now - compared->taken_at)) return true;
    long seconds = read_clock(shared, clock) / SECOND;
    if ((long)value == seconds || (long)value == seconds * SECOND) return true;
  }
  double change = (double)(long)(value - old);
  // The nanoseconds of a timespec wrap around.
  if (value < old && old < SECOND && has_moved_with_time(change + SECOND, compared->taken_at, 1, 1)) return true;
  return has_moved_with_time(change, compared->taken_at, 1, MILLISECOND) || is_duration(as_double(value));
}

static bool has_only_inline_counters(const Thread *thread, long address, uint64_t changed_bits) {
  for (int offset = 0; offset < 8; offset += 2)
    if ((uint16_t)(changed_bits >> 8 * offset) != 0 && !is_inline_counter(thread, address + offset, compared->has_opcode))
      return false;
  return true;
}

// Returns the flags of the type of the CPython object at an address, or 0 if there is none.
static long read_type_flags(const Thread *thread, long object) {
  long types[3];
  for (int i = 0; i < COUNT_OF(types); i++)
    if (!READ(thread, (i == 0 ? object : types[i - 1]) + TYPE_AT, types[i])) return 0;
  // Only `type` is its own type, so these are no other pointers.
  long flags;
  return types[2] == types[1] && READ(thread, types[0] + TYPE_FLAGS_AT, flags) ? flags : 0;
}

// Whether an object was alive at the last look. It then began with its reference count, and free memory with 0 or a pointer.
static bool was_live_object(const Thread *thread, long address) {
  uint64_t references = read_copied_word(&compared->copy, address);
  return references > 0 && references <= UINT32_MAX && read_type_flags(thread, address) != 0;
}

// Garbage piles up until it is collected. It has new addresses, refers to other objects, and fills the pools of the allocator,
// each of which begins with a count. A loop that works through objects reaches ones that were there before.
static bool follows_garbage(const Thread *thread, long address, uint64_t value) {
  if (is_copied(&compared->copy, (long)value)) return !was_live_object(thread, (long)value);
  return value <= UINT32_MAX && (address % PAGE_SIZE == 0 || read_type_flags(thread, address) != 0);
}

// The address of a register is 0.
static bool note_value(const Thread *thread, uint64_t place, long address, uint64_t old, uint64_t value) {
  bool is_counting = value <= UINT32_MAX && is_steady(follow_trend(place, value));
  if ((*find_value_slot(value) == value && !is_counting) || follows_clock(old, value)) return true;
  if (thread->process->image.counts_bytecodes) {
    if (follows_garbage(thread, address, value) || has_only_inline_counters(thread, address, old ^ value)) return true;
    if (value > compared->dict_version && read_type_flags(thread, address - VERSION_AT) & DICT_SUBCLASS_FLAG)
      compared->dict_version = value;
  }
  new_values[new_count++] = (typeof(*new_values)){address, value, is_counting};
  return new_count < MAX_NEW_VALUES;
}

static bool note_word(const Thread *thread, long address, uint64_t old, uint64_t value) {
  return note_value(thread, hash_place(IN_MEMORY, thread->process->pid, address), address, old, value);
}

// A compiled loop may keep its count in a register.
static bool compare_registers(const Process *process) {
  FOR_EACH_THREAD(thread) {
    if (thread->process != process) continue;
    uint64_t values[GENERAL_REGISTERS];
    memcpy(values, &thread->registers, sizeof values);
    for (int i = 0; i < GENERAL_REGISTERS; i++) {
      uint64_t old = thread->cycle.registers[i];
      thread->cycle.registers[i] = values[i];
      if (values[i] == old || i == FLAGS_REGISTER) continue;
      if (!note_value(thread, hash_place(IN_REGISTER, thread->tid, i), 0, old, values[i])) return false;
    }
  }
  return true;
}

static Progress compare_sample(Sample *sample, const Thread *thread, bool is_thorough) {
  uint64_t old_version = is_thorough ? sample->thorough_version : sample->dict_version;
  compared = sample;
  new_count = 0;
  if (!compare_heap(&sample->copy, thread, is_thorough, note_word)) return TOO_MUCH;
  if (!thread->process->image.counts_bytecodes && !compare_registers(thread->process)) return TOO_MUCH;
  // The interpreter's own counter is a little ahead of the dictionaries, and freed memory has versions too.
  uint64_t last_version = old_version == 0 ? 0 : 2 * sample->dict_version - old_version;
  if (is_thorough) sample->thorough_version = sample->dict_version;
  Progress progress = NO_PROGRESS;
  for (int i = 0; i < new_count; i++) {
    uint64_t value = new_values[i].value;
    if (value > old_version && value <= last_version) continue;
    if (!add_value(value) && !new_values[i].is_counting) continue;
    // A count is small, or else changes in the same place again.
    bool is_count = !add_value(~new_values[i].address) || value <= UINT32_MAX;
    progress = MAX(progress, is_count ? NEW_COUNT : NEW_VALUE);
  }
  return progress;
}

static Progress take_sample(Sample *sample, Thread *thread, bool is_thorough) {
  long old_size = sample->copy.size;
  Progress progress = old_size > 0 ? compare_sample(sample, thread, is_thorough) : NOT_COMPARED;
  // A thorough look also finds the memory that has been mapped since, such as the stack of a new thread.
  if (progress == TOO_MUCH || (old_size > 0 && !is_thorough)) return progress;
  // A Python program has its data on the heap. The rest has the counters of the interpreter's lock.
  HeapParts parts = thread->process->image.counts_bytecodes ? HEAP : ALL_DATA;
  if (!copy_heap(&sample->copy, thread, parts, MAX_COPIED_SIZE - measure_samples() + old_size)) return TOO_MUCH;
  return sample->copy.size > old_size ? NOT_COMPARED : progress;
}

Progress look_for_progress(bool is_thorough, bool may_copy) {
  Progress progress = kernel_progress;
  may_copy &= kernel_progress == NO_PROGRESS;
  kernel_progress = NO_PROGRESS;
  for (Sample *sample = samples; sample && progress != TOO_MUCH; sample = sample->next) {
    Thread *thread = threads;
    while (thread && thread->process != sample->process) thread = thread->next;
    if (!thread || !sample->has_run) continue;
    Progress own = sample->copy.count > 0 || may_copy ? take_sample(sample, thread, is_thorough) : NOT_COMPARED;
    progress = MAX(progress, own);
    sample->taken_at = shared->now;
    sample->has_run = sample->has_read_clock = false;
  }
  return known_count > MAX_KNOWN_VALUES ? TOO_MUCH : progress;
}
