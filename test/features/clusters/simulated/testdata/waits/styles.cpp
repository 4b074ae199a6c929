// Waits or works in the styles that the arguments name, after the seconds for which a wait lasts.
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <map>
#include <string>
#include <thread>

static double seconds;
static std::atomic<bool> done;

static double now() { return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count(); }

static void await_done(const std::function<void()> &turn) {
  done = false;
  auto loop = [&] {
    while (!done) turn();
  };
  std::thread first(loop), second(loop);
  usleep(seconds * 1e6);
  done = true;
  first.join();
  second.join();
}

static void wait_atomic() {
  await_done([] {});
}

// The count is on a stack that did not exist during the wait. The time includes the wait, of half a second.
static void work_in_new_thread() {
  std::thread timer([] {
    usleep(500000);
    done = true;
  });
  while (!done) continue;
  std::thread([] {
    struct stat status;
    for (volatile int i = 0; i < 10000; i++) stat("/", &status);
  }).join();
  timer.join();
}

int main(int count, char **words) {
  std::map<std::string, void (*)()> styles = {{"wait_atomic", wait_atomic}, {"work_in_new_thread", work_in_new_thread}};
  seconds = std::stod(words[1]);
  for (int i = 2; i < count; i++) {
    double began = now();
    styles.at(words[i])();
    fprintf(stderr, "%s %f\n", words[i], now() - began);
  }
  puts("1 Transfer 5");
}
