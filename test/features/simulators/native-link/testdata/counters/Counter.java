import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

public class Counter {
  static final String SELF = System.getenv("TOUCHSTONE_NODE");
  static final ScheduledExecutorService POOL = Executors.newScheduledThreadPool(4);
  static final Map<String, Long> SUMS = new HashMap<>();
  static boolean hasRace;
  static volatile boolean isWarm;

  static String field(String line, String name, String end) {
    return line.substring(line.indexOf('"' + name + "\":") + name.length() + 3).replace("\"", "").split(end)[0];
  }

  static String field(String line, String name) {
    return field(line.replace('}', ','), name, ",");
  }

  static void send(String to, String fields) {
    System.out.println("{\"src\":\"" + SELF + "\",\"dest\":\"" + to + "\",\"body\":{" + fields + "}}");
  }

  static synchronized long ownSum() {
    return SUMS.getOrDefault(SELF, 0L);
  }

  static void gossip(String[] nodes) {
    for (String peer : nodes) if (!peer.equals(SELF)) send(peer, "\"type\":\"sum\",\"value\":" + ownSum());
  }

  static void handle(String line) {
    String type = field(line, "type"), from = field(line, "src");
    if (type.equals("init")) {
      String[] nodes = field(line, "node_ids", "]").substring(1).split(",");
      POOL.scheduleWithFixedDelay(() -> gossip(nodes), 500, 500, TimeUnit.MILLISECONDS);
    }
    long earlier = ownSum(), total = 0;
    synchronized (Counter.class) {
      if (type.equals("add")) SUMS.put(SELF, (hasRace ? earlier : ownSum()) + Long.parseLong(field(line, "delta")));
      if (type.equals("sum")) SUMS.merge(from, Long.parseLong(field(line, "value")), Math::max);
      for (long sum : SUMS.values()) total += sum;
    }
    String value = type.equals("read") ? ",\"value\":" + total : "";
    if (!type.equals("sum")) send(from, "\"type\":\"" + type + "_ok\",\"in_reply_to\":" + field(line, "msg_id") + value);
  }

  public static void main(String[] arguments) {
    // The locks of java.util.concurrent also spin, but only rarely.
    POOL.schedule(() -> isWarm = true, 5, TimeUnit.MILLISECONDS);
    while (!isWarm) Thread.onSpinWait();
    hasRace = arguments.length > 0;
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> POOL.execute(() -> handle(line)));
  }
}
