// A set with a prompt, which has no port and never flushes. With an argument, it also fails an assertion as an SDK does.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **arguments) {
  int file = open("set", O_RDWR | O_CREAT | O_APPEND, 0644);
  FILE *sdk = count > 1 ? fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), arguments[1]) : NULL;
  char line[64];
  int element;
  while (printf("set> ") && fgets(line, sizeof line, stdin)) {
    if (sscanf(line, "add %d", &element) == 1) {
      if (write(file, &element, sizeof element) < 0) return 1;
      usleep(2000);
      printf("\033[32mAdded\033[0m %d\r\n", element);
      if (sdk)
        fputs(
            "{\"antithesis_assert\":{\"assert_type\":\"always\",\"message\":\"sorted\",\"condition\":false,\"hit\":true,"
            "\"must_hit\":true}}\n",
            sdk);
      continue;
    }
    printf("Elements:");
    for (long at = 0; pread(file, &element, sizeof element, at) > 0; at += sizeof element) printf(" %d", element);
    printf("\n");
  }
}
