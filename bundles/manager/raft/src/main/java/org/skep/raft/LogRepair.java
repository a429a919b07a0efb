package org.skep.raft;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.file.IoReasons;
import org.skep.raft.log.LogRepairTool;

/**
 * Implements {@code skepd repair-log}, which repairs a damaged Raft log. It needs only this bundle's jar on the class
 * path. The daemon must be stopped.
 */
public final class LogRepair {

    /** Matches the node IDs in {@code node.json}: this node's ID, and one for each known manager. */
    private static final Pattern NODE_ID = Pattern.compile("\"nodeId\"\\s*:\\s*\"([^\"]*)\"");

    private LogRepair() {}

    /**
     * Checks a log and optionally repairs the log. A repair copies the log, drops everything from the first damaged
     * entry on, and moves the state file aside. If there are other managers, this manager cannot vote until those
     * managers have replicated the dropped entries.
     *
     * @param raftDir the log's directory, {@code raft} in the state directory
     * @param apply whether to repair; otherwise nothing is changed
     * @param out receives the report for the operator
     * @return the exit status: 0 if the log is now intact, otherwise 1
     */
    public static int run(Path raftDir, boolean apply, PrintStream out) {
        try {
            boolean onlyManager = isOnlyManager(raftDir);
            LogRepairTool tool = new LogRepairTool(raftDir, onlyManager, out, Clock.systemUTC());
            boolean intact = tool.check();
            if (intact && !tool.isMissingLastEntries()) {
                return 0;
            }
            if (apply) {
                return tool.repair() ? 0 : 1;
            }
            if (intact) {
                out.println("but skepd found that its last entries are missing; use --apply to continue without them"
                        + (onlyManager ? "" : "; the other managers send them again"));
                return 0;
            }
            out.println("nothing was changed; use --apply to keep a copy and drop everything from that point on"
                    + (onlyManager ? "" : "; the other managers send it again"));
            return 1;
        } catch (IOException e) {
            out.println("cannot read or write the log in " + raftDir + ": " + IoReasons.of(e));
            return 1;
        }
    }

    /** Returns whether this node is the only known manager. */
    private static boolean isOnlyManager(Path raftDir) throws IOException {
        Path nodeFile = raftDir.resolveSibling("node.json");
        if (!Files.exists(nodeFile)) {
            return true;
        }
        Set<String> nodeIds = NODE_ID.matcher(Files.readString(nodeFile))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
        return nodeIds.size() <= 1;
    }

    /** {@code [--apply] RAFT-DIR} */
    public static void main(String[] args) {
        boolean apply = args.length == 2 && args[0].equals("--apply");
        if (args.length != 1 && !apply) {
            System.err.println("usage: [--apply] RAFT-DIR");
            System.exit(2);
        }
        System.exit(run(Path.of(args[args.length - 1]), apply, System.out));
    }
}
