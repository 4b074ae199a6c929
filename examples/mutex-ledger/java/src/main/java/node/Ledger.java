package node;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The chain of blocks, and the balance table that results from it. */
final class Ledger {
    record Block(long height, String prev, String hash, String from, String to, long amount, String tx) {}

    record Account(String account, long version, long balance) {}

    /** The state of one account after a block. */
    record Leg(String account, long previous, long version, long balance) {}

    private final String hashProfile;
    private final NavigableMap<String, Account> accounts = new TreeMap<>();
    private final Set<String> appliedTxs = new HashSet<>();
    private long height = 0;
    private String headHash = "0".repeat(64);

    Ledger(Map<String, Long> balances, String hashProfile) {
        this.hashProfile = hashProfile;
        balances.forEach((name, balance) -> accounts.put(name, new Account(name, 0, balance)));
    }

    long nextHeight() {
        return height + 1;
    }

    Account account(String name) {
        return accounts.get(name);
    }

    List<Account> accountsAfter(String name) {
        return List.copyOf(accounts.tailMap(name, false).values());
    }

    boolean contains(String tx) {
        return appliedTxs.contains(tx);
    }

    /** Builds the block that would extend the chain. */
    Block buildBlock(String from, String to, long amount, String tx) {
        String text = switch (hashProfile) {
            case "netstring" -> formatNetstrings(nextHeight(), headHash, from, to, amount, tx);
            case "concatenation" -> from + to + amount + headHash;
            default -> throw new IllegalStateException("unknown hashProfile: " + hashProfile);
        };
        return new Block(nextHeight(), headHash, sha256(text), from, to, amount, tx);
    }

    /** Verifies the block's height, prev and hash. */
    boolean isValidNext(Block block) {
        return block.equals(buildBlock(block.from(), block.to(), block.amount(), block.tx()));
    }

    /** Returns the sender's leg, and then the recipient's. */
    List<Leg> append(Block block) {
        height = block.height();
        headHash = block.hash();
        appliedTxs.add(block.tx());
        Leg debit = changeBalance(block.from(), -block.amount());
        Leg credit = changeBalance(block.to(), block.amount());
        return List.of(debit, credit);
    }

    private Leg changeBalance(String name, long change) {
        Account before = accounts.get(name);
        Account after = new Account(name, before.version() + 1, before.balance() + change);
        accounts.put(name, after);
        return new Leg(name, before.version(), after.version(), after.balance());
    }

    private static String formatNetstrings(Object... fields) {
        StringBuilder netstrings = new StringBuilder();
        for (Object field : fields) {
            String text = field.toString();
            int length = text.getBytes(StandardCharsets.UTF_8).length;
            netstrings.append(length).append(':').append(text).append(',');
        }
        return netstrings.toString();
    }

    private static String sha256(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException exception) {
            throw new IllegalStateException(exception);
        }
    }
}
