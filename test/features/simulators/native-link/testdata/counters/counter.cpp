#include <chrono>
#include <iostream>
#include <map>
#include <mutex>
#include <string>
#include <thread>

using std::string;

static std::mutex state, output;
static std::map<string, long> sums;
static string self;
static bool has_race;

static string field(const string &line, const string &name) {
  size_t start = line.find_first_not_of('"', line.find('"' + name + "\":") + name.size() + 3);
  return line.substr(start, line.find_first_of("\",}", start) - start);
}

static void send(const string &to, const string &fields) {
  std::lock_guard<std::mutex> guard(output);
  std::cout << R"({"src":")" << self << R"(","dest":")" << to << R"(","body":{)" << fields << "}}" << std::endl;
}

static long own_sum() {
  std::lock_guard<std::mutex> guard(state);
  return sums[self];
}

static void gossip(string ids) {
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    for (size_t at = ids.find('n'); at != string::npos; at = ids.find('n', at + 1)) {
      string peer = ids.substr(at, ids.find('"', at) - at);
      if (peer != self) send(peer, R"("type":"sum","value":)" + std::to_string(own_sum()));
    }
  }
}

static void handle(string line) {
  string type = field(line, "type"), from = field(line, "src");
  long earlier = own_sum(), total = 0;
  {
    std::lock_guard<std::mutex> guard(state);
    if (type == "add") sums[self] = (has_race ? earlier : sums[self]) + std::stol(field(line, "delta"));
    if (type == "sum") sums[from] = std::max(sums[from], std::stol(field(line, "value")));
    for (const auto &entry : sums) total += entry.second;
  }
  string value = type == "read" ? ",\"value\":" + std::to_string(total) : "";
  if (type != "sum") send(from, R"("type":")" + type + R"(_ok","in_reply_to":)" + field(line, "msg_id") + value);
}

int main(int count, char **) {
  has_race = count > 1;
  self = std::getenv("TOUCHSTONE_NODE");
  std::cin.tie(nullptr);
  for (string line; std::getline(std::cin, line);) {
    size_t ids = line.find('[', line.find("\"node_ids\""));
    if (ids != string::npos) std::thread(gossip, line.substr(ids, line.find(']', ids) - ids)).detach();
    std::thread(handle, line).detach();
  }
}
