// Waits or works in the styles that the arguments name, after the seconds for which a wait lasts.
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>

static double seconds;
static std::atomic<bool> done;
static int ends[2];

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

static void echo() {
  for (char byte; read(ends[1], &byte, 1) == 1;) write(ends[1], &byte, 1);
}

static void ask() {
  char byte = 'x';
  write(ends[0], &byte, 1);
  read(ends[0], &byte, 1);
}

static void wait_atomic() {
  await_done([] {});
}

static void wait_yield() { await_done(std::this_thread::yield); }

static void wait_mutex() {
  std::mutex mutex;
  await_done([&] { std::lock_guard<std::mutex> guard(mutex); });
}

static void wait_clock() {
  auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(long(seconds * 1000));
  while (std::chrono::steady_clock::now() < end) continue;
}

static void wait_socket() {
  await_done([] {
    char byte;
    recv(ends[0], &byte, 1, MSG_DONTWAIT);
  });
}

static void wait_echo() { await_done(ask); }

static void work_ping_pong() {
  for (int i = 0; i < 5000; i++) ask();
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
  std::map<std::string, void (*)()> styles = {
      {"wait_atomic", wait_atomic}, {"wait_yield", wait_yield}, {"wait_mutex", wait_mutex},        {"wait_clock", wait_clock},
      {"wait_socket", wait_socket}, {"wait_echo", wait_echo},   {"work_ping_pong", work_ping_pong},
      {"work_in_new_thread", work_in_new_thread}};
  seconds = std::stod(words[1]);
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  std::thread(echo).detach();
  for (int i = 2; i < count; i++) {
    double began = now();
    styles.at(words[i])();
    fprintf(stderr, "%s %f\n", words[i], now() - began);
  }
  puts("1 Transfer 5");
}
