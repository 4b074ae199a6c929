// The payload of `start`. README.md lists its keys.
#include "machine/machine.h"

Settings settings = {.cores = 1, .real_core = -1, .hostname = "localhost", .address = "127.0.0.1", .cwd = DATA_FOLDER};
Revision revision;

static void append_string(Strings *list, char *item) {
  list->items = resize(list->items, (list->count + 2) * sizeof *list->items);
  list->items[list->count++] = item;
  list->items[list->count] = nullptr;
}

static void enable_change(const char *name) {
  if (equals(name, "machineFiles")) revision.machine_files = true;
  else if (equals(name, "hiddenFileReports")) revision.hidden_file_reports = true;
  else if (equals(name, "slowReadingStreaks")) revision.slow_reading_streaks = true;
  else if (equals(name, "longStartups")) revision.long_startups = true;
  else if (equals(name, "busyLoopLimit")) revision.busy_loop_limit = true;
  else if (equals(name, "dozing")) revision.dozing = true;
  else if (equals(name, "wholeLines")) revision.whole_lines = true;
  else if (equals(name, "emptyReadsPoll")) revision.empty_reads_poll = true;
  else if (equals(name, "sharedSyncErrors")) revision.shared_sync_errors = true;
  else if (equals(name, "wholeDiskSync")) revision.whole_disk_sync = true;
  else if (equals(name, "asyncIo")) revision.async_io = true;
  else if (equals(name, "directIoAlignment")) revision.direct_io_alignment = true;
  else if (equals(name, "ethernet")) revision.ethernet = true;
  else if (equals(name, "timeWait")) revision.time_wait = true;
  else if (equals(name, "listenBacklog")) revision.listen_backlog = true;
  else if (equals(name, "listenerShutdown")) revision.listener_shutdown = true;
  else if (equals(name, "socketBuffers")) revision.socket_buffers = true;
  else if (equals(name, "rankedReceivers")) revision.ranked_receivers = true;
  else if (equals(name, "resetPollError")) revision.reset_poll_error = true;
  else if (equals(name, "closedUdpPorts")) revision.closed_udp_ports = true;
  else if (equals(name, "countedBytecodes")) revision.counted_bytecodes = true;
  else if (equals(name, "tcpSendQueue")) revision.tcp_send_queue = true;
  else if (equals(name, "lastingInodes")) revision.lasting_inodes = true;
  else if (equals(name, "cpuLimit")) revision.cpu_limit = true;
  else refuse("internal", "change %s", name);
}

static void apply_setting(const char *key, char *value) {
  if (equals(key, "seed")) settings.seed = parse_number(value);
  else if (equals(key, "startup-seed")) settings.startup_seed = parse_number(value);
  else if (equals(key, "uptime")) settings.uptime = parse_number(value);
  else if (equals(key, "head-start")) settings.head_start = parse_number(value);
  else if (equals(key, "epoch")) settings.epoch = parse_number(value);
  else if (equals(key, "snapshots")) settings.uses_snapshots = true;
  else if (equals(key, "dated")) settings.has_dated_snapshot = true;
  else if (equals(key, "installed")) settings.is_as_installed = true;
  else if (equals(key, "slack")) settings.timer_slack = parse_number(value);
  else if (equals(key, "max-calls")) settings.max_busy_calls = parse_number(value);
  else if (equals(key, "max-cpu")) settings.max_cpu_time = parse_number(value);
  else if (equals(key, "max-memory")) settings.max_memory = parse_number(value);
  else if (equals(key, "cores")) settings.cores = (int)parse_number(value);
  else if (equals(key, "real-core")) settings.real_core = (int)parse_number(value);
  else if (equals(key, "terminal")) settings.has_terminal = true;
  else if (equals(key, "lookups")) settings.reports_lookups = true;
  else if (equals(key, "change")) enable_change(value);
  else if (equals(key, "home")) settings.home = value;
  else if (equals(key, "bin")) settings.forwarders = value;
  else if (equals(key, "hostname")) settings.hostname = value;
  else if (equals(key, "address")) settings.address = value;
  else if (equals(key, "cwd")) settings.cwd = value;
  else if (equals(key, "arg")) append_string(&settings.arguments, value);
  else if (equals(key, "env")) append_string(&settings.environment, value);
  else if (equals(key, "private")) append_string(&settings.private_folders, value);
  else if (equals(key, "file")) append_string(&settings.files, value);
  else if (equals(key, "blob")) append_string(&settings.blobs, value);
  else if (equals(key, "redirect")) append_string(&settings.redirects, value);
  else if (equals(key, "sys")) append_string(&settings.sys_files, value);
  else if (equals(key, "pipe")) append_string(&settings.pipes, value);
  else if (equals(key, "inode")) append_string(&settings.inodes, value);
  else if (equals(key, "output")) append_string(&settings.outputs, value);
  else if (equals(key, "lost")) append_string(&settings.lost_files, value);
  else if (equals(key, "stall")) append_string(&settings.stalled_calls, value);
  else refuse("internal", "setting %s", key);
}

void parse_settings(const Frame *start) {
  static char *records;
  records = memcpy(allocate(start->size + 1), start->payload, start->size);
  for (char *next = records; next < records + start->size;) {
    char *value = next;
    next += strlen(next) + 1;
    const char *key = strsep(&value, "=");
    if (value) apply_setting(key, value);
  }
  settings.has_startup = settings.uptime > 0;
}
