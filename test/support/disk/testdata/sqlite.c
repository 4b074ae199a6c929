// Storage in SQLite. The style is a journal mode.
#include "server.h"
#include <sqlite3.h>

static sqlite3 *database;

static int add_row(void *context, int columns, char **values, char **names) {
  if (strcmp(names[0], "element") == 0) elements[count++] = atoi(values[0]);
  if (strcmp(names[0], "integrity_check") != 0 || strcmp(values[0], "ok") == 0) return 0;
  fprintf(stderr, "%s\n", values[0]);
  return 1;
}

static void execute(char *sql) {
  char *error;
  if (sqlite3_exec(database, sql, add_row, NULL, &error) != SQLITE_OK) fprintf(stderr, "%s: %s\n", sql, error), exit(1);
  sqlite3_free(sql);
}

void store(void) { execute(sqlite3_mprintf("INSERT INTO numbers VALUES (%d, randomblob(1500))", elements[count - 1])); }

// With FULL, the removal of a rollback journal is not synced. The update syncs a commit that a crash has left in the cache.
void recover(void) {
  sqlite3_open("set.db", &database);
  execute(
      sqlite3_mprintf("PRAGMA synchronous = EXTRA; PRAGMA journal_mode = %s; PRAGMA wal_autocheckpoint = 20;"
                      "CREATE TABLE IF NOT EXISTS numbers (element INTEGER UNIQUE, padding BLOB); PRAGMA integrity_check;"
                      "UPDATE numbers SET padding = randomblob(1500) WHERE rowid = 1; SELECT element FROM numbers",
                      style));
}
