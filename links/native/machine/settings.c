// The payload of `start`. README.md lists its keys.
#include "machine/machine.h"

Settings settings = {.cores = 1, .real_core = -1, .hostname = "localhost", .address = "127.0.0.1", .cwd = DATA_FOLDER};

static void append_string(Strings *list, char *item) {
  list->items = resize(list->items, (list->count + 2) * sizeof *list->items);
  list->items[list->count++] = item;
  list->items[list->count] = nullptr;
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
