// The steps of one incarnation: applies a frame, runs the threads until all wait, and reports the next timer.
#include <sched.h>
#include <sys/prctl.h>

#include "calls/calls.h"
#include "network/network.h"

SharedPage *shared;
bool is_healed;
bool is_disk_full;

// A step includes the timers that are due this soon, which saves a step for each short sleep.
#define RUN_AHEAD (1200 * MICROSECOND)
// A machine that is still busy after this time lets the others catch up.
#define LONGEST_STEP (2 * MILLISECOND)

// A start-up is one step, during which the machine gets no input.
#define LONGEST_STARTUP (200 * MILLISECOND)
// It reports its progress this often, so that it does not look like a hang.
#define STARTUP_REPORT_INTERVAL (5 * MILLISECOND)

// A machine that nothing has reached yet counts as booting for this long. See pass_reading_time.
#define LONGEST_BOOT SECOND

// The link and the program take turns thousands of times a second.
static void make_switches_cheap(void) {
  // Waking another core costs several times as much as a switch on this one.
  cpu_set_t cores;
  CPU_ZERO(&cores);
  CPU_SET(settings.real_core < 0 ? sched_getcpu() : settings.real_core, &cores);
  sched_setaffinity(0, sizeof cores, &cores);
#ifndef __SANITIZE_ADDRESS__
  // With the program's setting, a switch need not write a control register. The link then cannot use the real vDSO.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
#endif
}

static void boot(const Frame *start, int vdso) {
  parse_settings(start);
  seed_randomness(settings.has_startup ? settings.startup_seed : settings.seed);
  make_switches_cheap();
  start_scheduler();
  if (settings.uses_snapshots) ask_for_snapshot();
  mount_file_systems();
  shared = map_shared_page(vdso);
  shared->started_at = parse_number(start->words[1]);
  shared->boots_until = shared->started_at + LONGEST_BOOT;
  start_file_times();
  start_network();
  arm_call_stalls();
  first_pid = launch_program();
  start_spin_watch();
}

static bool has_word(const Frame *frame, const char *word) {
  for (int i = 1; i < MAX_FRAME_WORDS; i++)
    if (equals(frame->words[i], word)) return true;
  return false;
}

static void set_clocks(long monotonic, long wall) {
  long jump = wall - monotonic - shared->wall_offset;
  shared->now = MAX(shared->now, monotonic);
  shared->wall_offset += jump;
  if (jump == 0) return;
  shift_wall_deadlines(jump);
  shift_wall_timers(jump);
}

static void apply_packets(const Frame *batch) {
  static Frame packet;
  FILE *packets = fmemopen(batch->payload, batch->size, "r");
  if (!packets) refuse("internal", "fmemopen: %m");
  while (read_frame(packets, &packet)) {
    if (equals(packet.words[0], "datagram")) deliver_datagram(packet.words + 1, &packet);
    else if (equals(packet.words[0], "refused")) deliver_port_refusal(packet.words + 1);
    else apply_stream_frame(packet.words + 1, &packet);
  }
  fclose(packets);
}

static void apply_input(const Frame *frame) {
  const char *word = frame->words[0];
  const char *const *arguments = frame->words + 3;
  set_clocks(parse_number(frame->words[1]), parse_number(frame->words[2]));
  is_healed = has_word(frame, "healed");
  is_disk_full = has_word(frame, "full");
  if (equals(word, "deliver") || equals(word, "packets")) shared->boots_until = 0;
  if (!equals(word, "wake")) note_disturbance();
  if (equals(word, "deliver")) append_to_stdin(frame->payload, frame->size);
  else if (equals(word, "synced")) complete_sync((int)parse_number(arguments[0]), equals(arguments[1], "ok"));
  else if (equals(word, "packets")) apply_packets(frame);
  else if (equals(word, "signal")) signal_all_processes((int)parse_number(arguments[0]));
}

// Moves bytes through the pipes and sockets whose other end the link holds, and repeats calls that cannot be polled.
static void settle(void) {
  long previous_frame_at = last_frame_at;
  refill_stdin();
  pump_streams();
  if (last_frame_at != previous_frame_at) note_disturbance();
  recheck_waiting_threads();
}

// Nothing outside the machine takes part in a start-up. It ends early if the program waits for long.
static void run_startup(void) {
  begin_startup();
  long reported_at = shared->now;
  while (startup_phase == STARTING && exit_code < 0) {
    if (shared->now >= shared->started_at + LONGEST_STARTUP) {
      note_startup_end("length", "");
      break;
    }
    if (shared->now > reported_at + STARTUP_REPORT_INTERVAL) {
      ask_simulator("progress");
      reported_at = shared->now;
    }
    if (run_some_thread()) continue;
    recheck_waiting_threads();
    if (run_some_thread()) continue;
    if (earliest_wake_time() > shared->now + RUN_AHEAD) break;
    shared->now = earliest_wake_time();
  }
  end_startup();
}

// Returns the time at which the machine must run again.
static long run_step(long started_at) {
  bool is_settled = false;
  recheck_waiting_threads();
  while (exit_code < 0) {
    long next_timer = fire_timers();
    if (shared->now > started_at + LONGEST_STEP) {
      settle();
      end_needed_rests();
      return shared->now;
    }
    if (run_some_thread()) {
      is_settled = false;
    } else if (!is_settled) {
      settle();
      is_settled = true;
    } else if (!end_needed_rests()) {
      note_idle_machine();
      long next = MIN(next_timer, earliest_wake_time());
      if (next > started_at + RUN_AHEAD) return next;
      shared->now = next;
      is_settled = false;
    }
  }
  return NEVER;
}

static void report_exit(void) {
  if (shared->exec_error != 0) refuse("exec", "%s", strerror(shared->exec_error));
  kill_all_processes();
  pump_streams();
  report_all_stores();
  send_frame("done %ld", shared->now);
  send_frame("exit %d", exit_code);
  flush_frames();
}

bool serve_incarnation(int vdso) {
  static Frame frame;
  send_payload("native", 6, "ready 1 - stalls space");
  while (receive_frame(&frame)) {
    const char *word = frame.words[0];
    if (equals(word, "end")) {
      kill_all_processes();
      return true;
    }
    long next = NEVER;
    if (equals(word, "flush")) {
      report_all_stores();
    } else {
      if (equals(word, "start")) boot(&frame, vdso);
      last_frame_at = 0;
      apply_input(&frame);
      if (equals(word, "start") && settings.has_startup) run_startup();
      next = run_step(parse_number(frame.words[1]));
      if (last_frame_at != 0) send_frame("done %ld", last_frame_at);
    }
    if (exit_code >= 0) {
      report_exit();
      return true;
    }
    if (next == NEVER) send_frame("idle -");
    else send_frame("idle %ld", next);
  }
  return false;
}
