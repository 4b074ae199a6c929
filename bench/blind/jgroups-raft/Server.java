import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.jgroups.*;
import org.jgroups.protocols.*;
import org.jgroups.protocols.pbcast.*;
import org.jgroups.protocols.raft.*;
import org.jgroups.raft.*;

/**
 * A key-value store on jgroups-raft. Reads go through the log.
 * Arguments: NAME HOST CLIENT_PORT RAFT_PORT ALL_NAMES ALL_ADDRESSES MAX_LOG_BYTES RESEND_MS COMMIT_AT_ONCE member|joining
 */
public class Server implements StateMachine {
    private static final File ADMITTED = new File("admitted");
    private static volatile Server current;

    private final Store store = new Store();
    private final RAFT raft;
    private final JChannel channel;
    private final RaftHandle handle;

    /** The role listener is called before the new term is set, so this subclass reports terms and leaders instead. */
    public static class ReportingRaft extends RAFT {
        ReportingRaft() {
            setId(RAFT_ID);
        }

        @Override
        public synchronized int currentTerm(long term) {
            int comparison = super.currentTerm(term);
            if (comparison > 0) Store.reportTerm(term);
            return comparison;
        }

        @Override
        public RAFT setLeaderAndTerm(Address leader, long term) {
            super.setLeaderAndTerm(leader, term);
            System.err.println("leader " + leader + " in term " + term + "; " + this + " members=" + members());
            if (term > 0 && getAddress().equals(leader)) Store.reportLeader(term, raftId());
            return this;
        }
    }

    // The project's raft.xml, with TCP instead of multicast and with shorter timeouts.
    Server(String[] args) throws Exception {
        InetAddress host = InetAddress.getByName(args[1]);
        List<InetSocketAddress> peers = new ArrayList<>();
        for (String peer : args[5].split(",")) peers.add(new InetSocketAddress(peer.split(":")[0], Integer.parseInt(peer.split(":")[1])));
        TCP tcp = new TCP();
        tcp.setBindAddress(host).setBindPort(Integer.parseInt(args[3])).setPortRange(0);
        tcp.setValue("tcp_nodelay", true).setValue("sock_conn_timeout", 300);
        raft = new ReportingRaft().raftId(args[0]).members(List.of(args[4].split(","))).maxLogSize(Integer.parseInt(args[6]))
            .resendInterval(Long.parseLong(args[7])).sendCommitsImmediately(Boolean.parseBoolean(args[8]));
        raft.setValue("log_dir", new File("").getAbsolutePath());
        ELECTION election = new ELECTION();
        election.level("trace");
        channel = new JChannel(tcp, new TCPPING().setInitialHosts(peers).setPortRange(0),
            new MERGE3().setMinInterval(500).setMaxInterval(1500), new FD_SOCK().setValue("bind_addr", host),
            new FD_ALL3().setTimeout(2000).setInterval(500), new VERIFY_SUSPECT().setTimeout(500),
            new NAKACK2().useMcastXmit(false).setValue("xmit_interval", 500L), new UNICAST3().setValue("xmit_interval", 500L), new STABLE(),
            new NO_DUPES(), new GMS().setJoinTimeout(1000).printLocalAddress(false), new UFC(), new MFC(), new FRAG4(),
            election, raft, new REDIRECT()).name(args[0]);
        tcp.getDiagnosticsHandler().setEnabled(false);
        handle = new RaftHandle(channel, this);
    }

    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean respond) {
        // The library does not pass the index, so the commands are counted.
        String reply = store.apply(store.applied() + 1, new String(data, offset, length));
        if (current == this) store.reportApplied();
        return reply.getBytes();
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
        store.load(in);
        System.err.println("loaded a snapshot of " + store.applied() + " commands");
        if (current == this) store.reportApplied();
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
        store.save(out);
    }

    private String handle(String line, String[] words) throws Exception {
        switch (words[0]) {
            case "status":
                return "{\"leader\":" + raft.isLeader() + ",\"term\":" + raft.currentTerm() + ",\"applied\":" + store.applied()
                    + ",\"servers\":\"" + String.join(",", raft.members()) + "\"}";
            case "snapshot":
                handle.snapshot();
                return "{}";
            case "add":
                raft.addServer(words[1]).get(3, TimeUnit.SECONDS);
                return "{}";
            case "remove":
                raft.removeServer(words[1]).get(3, TimeUnit.SECONDS);
                return "{}";
            default:
                byte[] command = Store.tag(line);
                try {
                    return new String(handle.setAsync(command, 0, command.length).get(1500, TimeUnit.MILLISECONDS));
                } catch (RaftLeaderException e) {
                    return Store.error("failed", e);
                }
        }
    }

    // NO_DUPES rejects a restarted member until the view has dropped its previous incarnation.
    private static void connect(String[] args) {
        try {
            while (args[9].equals("joining") && !ADMITTED.exists()) Thread.sleep(100);
            while (current == null) {
                Server server = new Server(args);
                try {
                    server.channel.connect("store");
                    current = server;
                    server.store.reportApplied();
                } catch (Exception e) {
                    if (!(e instanceof SecurityException || e.getCause() instanceof SecurityException)) throw e;
                    System.err.println("cannot join yet: " + e);
                    server.channel.close();
                    Thread.sleep(1000);
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    public static void main(String[] args) throws Exception {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%5$s%6$s%n");
        java.util.logging.Logger.getLogger("").getHandlers()[0].setLevel(java.util.logging.Level.ALL);
        Store.exitWhenThreadDies();
        if (Boolean.getBoolean("training")) {
            connect(args);
            Thread.sleep(1000);
            for (int i = 0; i < 20; i++) current.handle("write 0 1", new String[] {"write"});
            System.exit(0);
        }
        new Thread(() -> connect(args)).start();
        Store.serve(args[1], Integer.parseInt(args[2]), (line, words) -> {
            if (line.equals("admit")) {
                ADMITTED.createNewFile();
                return "{}";
            }
            return current == null ? Store.error("failed", "not connected") : current.handle(line, words);
        });
    }
}
