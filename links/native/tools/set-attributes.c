// Sets extended attributes for the simulator. Each record on stdin is a path, a name and a decimal size, each ended by a
// zero byte, and then the value.
#include <linux/limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/xattr.h>

static char *read_field(void) {
  char *text = nullptr;
  if (getdelim(&text, &(size_t){0}, '\0', stdin) < 0) exit(0);
  return text;
}

int main(void) {
  static char value[XATTR_SIZE_MAX];
  for (;;) {
    char *path = read_field();
    char *name = read_field();
    char *size = read_field();
    size_t count = fread(value, 1, strtoul(size, nullptr, 10) % (sizeof value + 1), stdin);
    struct stat status;
    // The program may have made the file read-only afterwards.
    if (stat(path, &status) < 0 || chmod(path, status.st_mode | S_IWUSR) < 0 || setxattr(path, name, value, count, 0) < 0 ||
        chmod(path, status.st_mode) < 0) {
      perror(path);
      exit(1);
    }
    free(path);
    free(name);
    free(size);
  }
}
