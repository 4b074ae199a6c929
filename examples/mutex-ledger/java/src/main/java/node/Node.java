package node;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import node.Ledger.Account;
import node.Ledger.Block;
import node.Ledger.Leg;
import node.Link.Fields;
import node.Link.Message;

/** An example node for mutex-ledger. It implements specs/README.md and specs/mutex-ledger/README.md. */
public final class Node implements Link.Handler {
    private static final int NOT_SUPPORTED = 10;
    private static final int MALFORMED_REQUEST = 12;
    private static final int TX_CONFLICT = 30;

    private record Init(List<String> node_ids, Config config) {}

    private record Config(Map<String, Long> balances, long holdMs, String hashProfile) {}

    private record Transfer(String tx, String to, long amount) {}

    /** A transfer is decided once, however many requests name its tx. */
    private static final class TransferState {
        final Transfer transfer;
        final List<Message> unanswered = new ArrayList<>();
        /** Null until the transfer is decided. */
        Fields response;

        TransferState(Transfer transfer) {
            this.transfer = transfer;
        }
    }

    private enum Phase { IDLE, REQUESTING, IN_CRITICAL_SECTION }

    private final Link link;
    private final List<String> peers;
    private final Duration holdTime;
    private final Ledger ledger;
    /** Blocks that arrived before their predecessors. */
    private final Queue<Block> earlyBlocks = new PriorityQueue<>(Comparator.comparingLong(Block::height));
    /** By tx. */
    private final Map<String, TransferState> transfers = new HashMap<>();
    /** The transfers that are not decided yet. The lock is requested for the first one. */
    private final Queue<TransferState> backlog = new ArrayDeque<>();
    private final Set<String> refusedTxs = new HashSet<>();

    private long clock = 0;
    /** The last msg_id received, by node. */
    private final Map<String, Long> lastMsgIds = new HashMap<>();
    private Phase phase = Phase.IDLE;
    private long requestNumber = 0;
    /** The stamps of pending lock requests, by node. */
    private final Map<String, Long> queue = new HashMap<>();
    /** The msg_id of our REQUEST, by each node that has not replied yet. */
    private final Map<String, Long> awaitedReplies = new HashMap<>();

    static void main() throws Exception {
        Link.serve(Node::new);
    }

    private Node(Link link, JsonObject initBody) {
        Init init = Link.GSON.fromJson(initBody, Init.class);
        this.link = link;
        peers = new ArrayList<>(init.node_ids());
        peers.remove(link.id);
        holdTime = Duration.ofMillis(init.config().holdMs());
        ledger = new Ledger(init.config().balances(), init.config().hashProfile());
    }

    @Override
    public void handle(Message message) {
        switch (message.type()) {
            case "REQUEST", "REPLY", "BLOCK", "RELEASE" -> onPeerMessage(message);
            case "transfer" -> onTransfer(message);
            case "balance" -> link.reply(message, readBalance());
            case "dump" -> link.reply(message, dump(message.body()));
            case "outcome" -> link.reply(message, findOutcome(message.body()));
            default -> link.reply(message, error(NOT_SUPPORTED, "unknown message type: " + message.type()));
        }
        advance();
    }

    // Lamport's mutual exclusion, and the critical section.

    /** Requests the lock if a transfer is waiting, and enters the critical section as soon as that is allowed. */
    private void advance() {
        if (phase == Phase.IDLE && !backlog.isEmpty()) {
            phase = Phase.REQUESTING;
            requestNumber++;
            long stamp = tick();
            queue.put(link.id, stamp);
            String tx = backlog.element().transfer.tx();
            link.event("request", new Fields().with("request", requestNumber).with("clock", stamp).with("tx", tx));
            Fields request = new Fields().with("request", requestNumber).with("stamp", stamp);
            awaitedReplies.putAll(broadcast("REQUEST", request));
        }
        if (phase == Phase.REQUESTING && awaitedReplies.isEmpty() && isFirstInQueue()) {
            phase = Phase.IN_CRITICAL_SECTION;
            link.event("enter", new Fields().with("request", requestNumber).with("clock", tick()));
            link.after(holdTime, this::decideAndLeave);
        }
    }

    private boolean isFirstInQueue() {
        long ownStamp = queue.get(link.id);
        for (String node : queue.keySet()) {
            long stamp = queue.get(node);
            if (stamp < ownStamp || (stamp == ownStamp && node.compareTo(link.id) < 0)) {
                return false;
            }
        }
        return true;
    }

    private void decideAndLeave() {
        TransferState state = backlog.remove();
        state.response = decide(state.transfer);

        link.event("leave", new Fields().with("request", requestNumber).with("clock", tick()));
        phase = Phase.IDLE;
        queue.remove(link.id);
        broadcast("RELEASE", new Fields().with("request", requestNumber));

        answerRequests(state);
        advance();
    }

    /** Applies or refuses a transfer. It runs in the critical section, where the local ledger is up to date. */
    private Fields decide(Transfer transfer) {
        String tx = transfer.tx();
        if (ledger.contains(tx)) {
            return error(TX_CONFLICT, "another account has already used tx " + tx);
        }
        Account own = ledger.account(link.id);
        if (own.balance() < transfer.amount()) {
            refusedTxs.add(tx);
            link.event("refuse", new Fields(own).with("request", requestNumber).with("tx", tx));
            return new Fields(own).with("type", "transfer_ok").with("result", "refused").with("tx", tx);
        }
        Block block = ledger.buildBlock(link.id, transfer.to(), transfer.amount(), tx);
        List<Leg> legs = ledger.append(block);
        link.event("block", new Fields(block));
        broadcast("BLOCK", new Fields(block));
        return new Fields()
                .with("type", "transfer_ok")
                .with("result", "applied")
                .with("tx", tx)
                .with("account", link.id)
                .with("legs", legs);
    }

    private void onPeerMessage(Message message) {
        String src = message.src();
        JsonObject body = message.body();
        clock = Math.max(clock, readClock(message)) + 1;

        long msgId = body.get("msg_id").getAsLong();
        boolean isDuplicate = lastMsgIds.containsKey(src) && msgId <= lastMsgIds.get(src);
        if (isDuplicate) {
            return;
        }
        lastMsgIds.put(src, msgId);

        switch (message.type()) {
            case "REQUEST" -> {
                queue.put(src, body.get("stamp").getAsLong());
                link.reply(message, new Fields().with("type", "REPLY").with("clock", tick()));
            }
            // A REPLY to an earlier request removes nothing.
            case "REPLY" -> awaitedReplies.remove(src, body.get("in_reply_to").getAsLong());
            case "RELEASE" -> queue.remove(src);
            case "BLOCK" -> onBlock(Link.GSON.fromJson(body, Block.class));
        }
    }

    private static long readClock(Message message) {
        if (message.body().has("clock")) {
            return message.body().get("clock").getAsLong();
        }
        return message.type().equals("REQUEST") ? message.body().get("stamp").getAsLong() : 0;
    }

    /** Each link is FIFO, but blocks from different nodes can arrive out of order. */
    private void onBlock(Block received) {
        earlyBlocks.add(received);
        while (!earlyBlocks.isEmpty() && earlyBlocks.element().height() <= ledger.nextHeight()) {
            Block block = earlyBlocks.remove();
            if (ledger.isValidNext(block)) {
                ledger.append(block);
                link.event("block", new Fields(block));
            } else {
                link.event("reject", new Fields(block));
            }
        }
    }

    /** Sends a message to every other node, and returns the msg_ids by node. */
    private Map<String, Long> broadcast(String type, Fields body) {
        Map<String, Long> msgIds = new HashMap<>();
        for (String peer : peers) {
            long msgId = link.send(peer, body.with("type", type).with("clock", tick()));
            msgIds.put(peer, msgId);
        }
        return msgIds;
    }

    private long tick() {
        clock++;
        return clock;
    }

    // Requests from clients and from the harness.

    private void onTransfer(Message request) {
        Transfer transfer = parseTransfer(request.body());
        if (transfer == null) {
            link.reply(request, error(MALFORMED_REQUEST, "expected a tx, a positive amount and another account"));
            return;
        }
        TransferState state = transfers.get(transfer.tx());
        if (state == null) {
            state = new TransferState(transfer);
            transfers.put(transfer.tx(), state);
            backlog.add(state);
        } else if (!state.transfer.equals(transfer)) {
            link.reply(request, error(MALFORMED_REQUEST, "the tx is already used by another transfer"));
            return;
        }
        state.unanswered.add(request);
        if (state.response != null) {
            answerRequests(state);
        }
    }

    private void answerRequests(TransferState state) {
        for (Message request : state.unanswered) {
            link.reply(request, state.response);
        }
        state.unanswered.clear();
    }

    /** Returns null if the transfer is invalid. */
    private Transfer parseTransfer(JsonObject body) {
        String tx = readString(body, "tx");
        String to = readString(body, "to");
        Long amount = readInteger(body, "amount");
        boolean isValid = tx != null && !tx.isEmpty() && amount != null && amount > 0 && peers.contains(to);
        return isValid ? new Transfer(tx, to, amount) : null;
    }

    private Fields readBalance() {
        return new Fields(ledger.account(link.id)).with("type", "balance_ok").with("result", "read");
    }

    private Fields dump(JsonObject body) {
        String after = body.has("after") ? readString(body, "after") : "";
        if (after == null) {
            return error(MALFORMED_REQUEST, "expected an account as after");
        }
        return new Fields().with("type", "dump_ok").with("accounts", ledger.accountsAfter(after)).with("more", false);
    }

    private Fields findOutcome(JsonObject body) {
        String tx = readString(body, "tx");
        if (tx == null) {
            return error(MALFORMED_REQUEST, "expected a tx");
        }
        String outcome = "unknown";
        if (ledger.contains(tx)) {
            outcome = "applied";
        } else if (refusedTxs.contains(tx)) {
            outcome = "never";
        }
        return new Fields().with("type", "outcome_ok").with("tx", tx).with("outcome", outcome);
    }

    private static Fields error(int code, String text) {
        return new Fields().with("type", "error").with("code", code).with("text", text);
    }

    // Gson converts between strings and numbers, and cuts off fractions. These return null instead.

    private static String readString(JsonObject body, String name) {
        return body.get(name) instanceof JsonPrimitive value && value.isString() ? value.getAsString() : null;
    }

    private static Long readInteger(JsonObject body, String name) {
        if (!(body.get(name) instanceof JsonPrimitive value) || !value.isNumber()) {
            return null;
        }
        try {
            return Long.parseLong(value.getAsString());
        } catch (NumberFormatException _) {
            return null;
        }
    }
}
