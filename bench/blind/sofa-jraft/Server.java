import com.alipay.sofa.jraft.*;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.*;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.*;
import java.io.*;
import java.nio.ByteBuffer;
import java.util.concurrent.*;
import java.util.function.Consumer;

/**
 * A key-value store on SOFAJRaft. Reads use readIndex, at any member.
 * Arguments: HOST CLIENT_PORT RAFT_ADDRESS ALL_ADDRESSES|joining SNAPSHOT_SECONDS BYTES_PER_RPC ENTRIES_PER_RPC
 */
public class Server extends StateMachineAdapter {
    private final Store store = new Store();
    private final PeerId self;
    private Node node;
    private volatile long ledTerm;

    /** Completes with the reply to a request. */
    static class Reply extends CompletableFuture<String> implements Closure {
        @Override
        public void run(Status status) {
            complete(status.isOk() ? "{}" : Store.error("unknown", status));
        }
    }

    Server(PeerId self) {
        this.self = self;
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            ByteBuffer data = entries.getData().duplicate();
            byte[] command = new byte[data.remaining()];
            data.get(command);
            String reply = store.apply(entries.getIndex(), new String(command));
            if (entries.done() != null) ((Reply) entries.done()).complete(reply);
        }
        store.reportApplied();
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try (FileOutputStream file = new FileOutputStream(new File(writer.getPath(), "store"))) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            store.save(new DataOutputStream(bytes));
            bytes.writeTo(file);
            file.getFD().sync();
            if (!writer.addFile("store")) throw new IOException("cannot add the file");
        } catch (IOException e) {
            done.run(new Status(com.alipay.sofa.jraft.error.RaftError.EIO, "%s", e));
            return;
        }
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try (InputStream file = new BufferedInputStream(new FileInputStream(new File(reader.getPath(), "store")))) {
            store.load(new DataInputStream(file));
            store.reportApplied();
            return true;
        } catch (IOException e) {
            e.printStackTrace();
            return false;
        }
    }

    @Override
    public void onLeaderStart(long term) {
        ledTerm = term;
        Store.reportTerm(term);
        Store.reportLeader(term, self.toString());
    }

    @Override
    public void onLeaderStop(Status status) {
        ledTerm = 0;
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        Store.reportTerm(context.getTerm());
    }

    // After an error, the node stays out of the group until it is restarted.
    @Override
    public void onError(RaftException error) {
        System.err.println("the node has failed: " + error.getType() + " " + error.getStatus());
        Runtime.getRuntime().halt(1);
    }

    private static String await(Consumer<Reply> request, long timeoutMs) throws Exception {
        Reply reply = new Reply();
        request.accept(reply);
        return reply.get(timeoutMs, TimeUnit.MILLISECONDS);
    }

    private void read(String key, Reply reply) {
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                reply.complete(status.isOk() ? store.read(key) : Store.error("failed", status));
            }
        });
    }

    private String handle(String line, String[] words) throws Exception {
        switch (words[0]) {
            case "status":
                return "{\"leader\":" + (ledTerm > 0) + ",\"term\":" + ledTerm + ",\"applied\":" + store.applied() + "}";
            case "peers":
                return "{\"peers\":\"" + new Configuration(node.listPeers()) + "\"}";
            case "snapshot":
                return await(node::snapshot, 3000);
            case "transfer":
                return await(reply -> reply.run(node.transferLeadershipTo(words.length > 1 ? PeerId.parsePeer(words[1]) : PeerId.ANY_PEER)), 3000);
            case "add":
                return await(reply -> node.addPeer(PeerId.parsePeer(words[1]), reply), 3000);
            case "remove":
                return await(reply -> node.removePeer(PeerId.parsePeer(words[1]), reply), 3000);
            case "read":
                return await(reply -> read(words[1], reply), 1500);
            default:
                if (!node.isLeader()) return Store.error("failed", "not the leader");
                return await(reply -> node.apply(new Task(ByteBuffer.wrap(Store.tag(line)), reply)), 1500);
        }
    }

    public static void main(String[] args) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.showThreadName", "false");
        System.setProperty("org.slf4j.simpleLogger.showShortLogName", "true");
        Store.exitWhenThreadDies();
        Server server = new Server(PeerId.parsePeer(args[2]));
        String folder = new File("").getAbsolutePath();
        NodeOptions options = new NodeOptions();
        options.setFsm(server);
        options.setLogUri(folder + "/log");
        options.setRaftMetaUri(folder + "/meta");
        options.setSnapshotUri(folder + "/snapshot");
        if (!args[3].equals("joining")) options.setInitialConf(JRaftUtils.getConfiguration(args[3]));
        options.setSnapshotIntervalSecs(Integer.parseInt(args[4]));
        // The unshared timers wake up every millisecond, which is costly to simulate.
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setRpcInstallSnapshotTimeout(5000);
        options.getRaftOptions().setSyncMeta(true);
        options.getRaftOptions().setMaxByteCountPerRpc(Integer.parseInt(args[5]));
        options.getRaftOptions().setMaxEntriesSize(Integer.parseInt(args[6]));
        options.getRaftOptions().setDisruptorBufferSize(1024);
        server.node = new RaftGroupService("store", server.self, options).start();
        if (Boolean.getBoolean("training")) {
            Thread.sleep(1000);
            for (String line : new String[] {"write 0 1", "read 0", "snapshot"}) server.handle(line, line.split(" "));
            var cli = RaftServiceFactory.createAndInitCliService(new com.alipay.sofa.jraft.option.CliOptions());
            cli.getPeers("store", options.getInitialConf());
            System.exit(0);
        }
        Store.serve(args[0], Integer.parseInt(args[1]), server::handle);
    }
}
