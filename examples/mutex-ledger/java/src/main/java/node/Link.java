package node;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Connects a node of any system to Touchstone: sends messages and local events over NATS.
 *
 * <p>Handlers and timers run on one thread, so a node needs no locks, and its order evidence is exact. Call the link
 * only from them. An exception in one of them ends the process.
 */
public final class Link {
    /** {@code delivery} is the number that a {@code recv} event names. */
    public record Message(String src, JsonObject body, long delivery) {
        /** Returns the empty string if the body has no type. */
        public String type() {
            return body.has("type") ? body.get("type").getAsString() : "";
        }
    }

    /** Handles every message except {@code init}. */
    public interface Handler {
        void handle(Message message);
    }

    /** Creates the node from the body of the first {@code init}. The link replies to every {@code init}. */
    public interface NodeFactory {
        Handler create(Link link, JsonObject init);
    }

    /** A JSON object to send. Its values may be records, lists and maps. */
    public static final class Fields {
        private final JsonObject json;

        public Fields() {
            json = new JsonObject();
        }

        /** Starts with the components of a record. */
        public Fields(Record record) {
            json = GSON.toJsonTree(record).getAsJsonObject();
        }

        public Fields with(String name, Object value) {
            json.add(name, GSON.toJsonTree(value));
            return this;
        }
    }

    public static final Gson GSON = new Gson();

    public final String id = readVariable("TOUCHSTONE_NODE");

    /** A node that consumes deliveries out of order clears this, and reports each with a {@code recv} event instead. */
    public boolean consumesInOrder = true;

    private final String outPrefix = readVariable("TOUCHSTONE_OUT");
    private final String eventsSubject = readVariable("TOUCHSTONE_EVENTS");
    private final ScheduledExecutorService nodeThread = Executors.newSingleThreadScheduledExecutor();
    private final NodeFactory factory;
    private final Connection broker;
    private Handler node;
    private long lastDelivery;
    private long lastMsgId;
    private long publicationCount;

    private Link(NodeFactory factory) throws IOException, InterruptedException {
        this.factory = factory;
        broker = connect();
    }

    /** Starts a node, which runs until the connection is lost. The JVM itself exits on SIGTERM. */
    public static void serve(NodeFactory factory) throws IOException, InterruptedException {
        Link link = new Link(factory);
        var dispatcher = link.broker.createDispatcher(link::enqueue);
        dispatcher.subscribe(readVariable("TOUCHSTONE_IN"));
    }

    /** Sends a message and returns its msg_id. */
    public long send(String dest, Fields body) {
        lastMsgId++;
        body.with("msg_id", lastMsgId);
        Fields envelope = new Fields().with("src", id).with("dest", dest).with("body", body.json);
        publish(outPrefix + "." + dest, envelope);
        return lastMsgId;
    }

    public void reply(Message request, Fields body) {
        send(request.src(), body.with("in_reply_to", request.body().get("msg_id")));
    }

    /** Reports a local event: something that the harness cannot see in the node's messages. */
    public void event(String kind, Fields fields) {
        publish(eventsSubject, fields.with("kind", kind));
    }

    /** Runs the timer once, after the delay. */
    public void after(Duration delay, Runnable timer) {
        nodeThread.schedule(() -> runOrExit(timer), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Messages and events share one sequence number, Ts-Seq. */
    private void publish(String subject, Fields content) {
        publicationCount++;
        Headers headers = new Headers();
        headers.put("Ts-Seq", Long.toString(publicationCount));
        if (consumesInOrder) {
            headers.put("Ts-Seen", Long.toString(lastDelivery));
        }
        broker.publish(subject, headers, content.json.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void enqueue(io.nats.client.Message delivery) {
        nodeThread.execute(() -> runOrExit(() -> deliver(delivery)));
    }

    private void deliver(io.nats.client.Message delivery) {
        lastDelivery = Long.parseLong(delivery.getHeaders().getFirst("Ts-Delivery"));
        String text = new String(delivery.getData(), StandardCharsets.UTF_8);
        JsonObject envelope = JsonParser.parseString(text).getAsJsonObject();
        Message message = new Message(envelope.get("src").getAsString(), envelope.getAsJsonObject("body"), lastDelivery);
        if (!message.type().equals("init")) {
            node.handle(message);
            return;
        }
        if (node == null) {
            node = factory.create(this, message.body());
        }
        reply(message, new Fields().with("type", "init_ok"));
    }

    /** An executor would swallow the exception, and the node would merely appear unresponsive. */
    private static void runOrExit(Runnable task) {
        try {
            task.run();
        } catch (Throwable exception) {
            exception.printStackTrace();
            System.exit(1);
        }
    }

    private static Connection connect() throws IOException, InterruptedException {
        Options.Builder options = new Options.Builder()
                .server(readVariable("TOUCHSTONE_NATS_URL"))
                // The default of two seconds is too short while many JVMs start at once.
                .connectionTimeout(Duration.ofSeconds(60))
                .noReconnect()
                .connectionListener(Link::exitIfClosed);
        String user = System.getenv("TOUCHSTONE_NATS_USER");
        if (user != null) {
            options.userInfo(user, readVariable("TOUCHSTONE_NATS_PASSWORD"));
        }
        return Nats.connect(options.build());
    }

    private static void exitIfClosed(Connection connection, ConnectionListener.Events event) {
        if (event == ConnectionListener.Events.CLOSED) {
            System.err.println("The connection to the broker is closed.");
            System.exit(1);
        }
    }

    private static String readVariable(String name) {
        String value = System.getenv(name);
        if (value == null) {
            throw new IllegalStateException(name + " is not set. Let Touchstone start this node, with --node.");
        }
        return value;
    }
}
