import java.io.*;
import java.net.*;
import java.util.*;

/** The state machine, the invariants and the client port that both Java servers share. */
class Store {
    interface Handler {
        String handle(String line, String[] words) throws Exception;
    }

    private static final PrintStream events = openEvents();
    private final Map<String, String> values = new TreeMap<>();
    private long applied;

    private static PrintStream openEvents() {
        String path = System.getenv("TOUCHSTONE_EVENTS");
        try {
            return new PrintStream(path == null ? OutputStream.nullOutputStream() : new FileOutputStream(path, true));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void report(String event) {
        events.writeBytes((event + "\n").getBytes());
    }

    static void reportTerm(long term) {
        report("{\"kind\":\"monotonic\",\"key\":\"term\",\"value\":" + term + "}");
    }

    static void reportLeader(long term, String name) {
        report("{\"kind\":\"agree\",\"key\":\"leader/" + term + "\",\"value\":\"" + name + "\"}\n{\"kind\":\"lead\"}");
    }

    synchronized void reportApplied() {
        report("{\"kind\":\"monotonic\",\"key\":\"commit\",\"value\":" + applied + ",\"volatile\":true,\"converges\":true}");
    }

    synchronized long applied() {
        return applied;
    }

    synchronized String read(String key) {
        return values.containsKey(key) ? "{\"value\":" + values.get(key) + "}" : "{\"error\":20}";
    }

    /** Applies a command, which is a tag followed by a request. */
    synchronized String apply(long index, String command) {
        applied = index;
        report("{\"kind\":\"agree\",\"key\":\"apply/" + index + "\",\"value\":\"" + command + "\"}");
        String[] words = command.split(" ");
        String type = words[1], key = words[2];
        if (type.equals("read") || (type.equals("cas") && !values.containsKey(key))) return read(key);
        if (type.equals("cas") && !values.get(key).equals(words[3])) return "{\"error\":22}";
        values.put(key, words[words.length - 1]);
        return "{}";
    }

    synchronized void save(DataOutput out) throws IOException {
        out.writeLong(applied);
        out.writeInt(values.size());
        for (Map.Entry<String, String> pair : values.entrySet()) {
            out.writeUTF(pair.getKey());
            out.writeUTF(pair.getValue());
        }
    }

    synchronized void load(DataInput in) throws IOException {
        applied = in.readLong();
        values.clear();
        for (int left = in.readInt(); left > 0; left--) values.put(in.readUTF(), in.readUTF());
    }

    /** Prefixes a request with a tag, which makes equal commands distinguishable. */
    static byte[] tag(String line) {
        return (Integer.toHexString(java.util.concurrent.ThreadLocalRandom.current().nextInt()) + " " + line).getBytes();
    }

    static String error(String outcome, Object cause) {
        return "{\"error\":\"" + outcome + "\",\"text\":\"" + String.valueOf(cause).replaceAll("[\"\\\\\\p{Cntrl}]", " ") + "\"}";
    }

    static void exitWhenThreadDies() {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
    }

    static void serve(String host, int port, Handler handler) throws IOException {
        try (ServerSocket listener = new ServerSocket(port, 128, InetAddress.getByName(host))) {
            while (true) {
                Socket socket = listener.accept();
                new Thread(() -> serve(socket, handler)).start();
            }
        }
    }

    private static void serve(Socket socket, Handler handler) {
        try (socket) {
            socket.setTcpNoDelay(true);
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            for (String line; (line = lines.readLine()) != null; ) {
                String reply;
                try {
                    reply = handler.handle(line, line.split(" "));
                } catch (Exception e) {
                    reply = error("unknown", e);
                }
                socket.getOutputStream().write((reply + "\n").getBytes());
            }
        } catch (IOException e) {
            // The client has gone.
        }
    }
}
