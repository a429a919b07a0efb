package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.util.ChildProcess;

/** Finds and kills the processes of process nodes. Requires Linux. */
record NodeProcesses(Context context) {

    /** Every process that a node starts inherits this variable, including tasks that outlive their daemon. */
    static final String VARIABLE = "SKEP_SANDBOX_NODE";

    static final List<String> ALL_NODES = Settings.nodeNames(Settings.MAX_NODES);

    private static final Pattern HAPROXY =
            Pattern.compile("(?s)^[^\\x00]*haproxy\\x00.*?\\x00-f\\x00(/dev/shm/[^/]+)/");
    private static final Pattern STATUS = Pattern.compile("(?s).*\\) (\\S) (\\d+)");

    /** The directory for a node's secrets. The name is short, because HAProxy limits the paths of its sockets there. */
    Path tmpfs(String node) {
        return Path.of("/dev/shm/skep-" + context.directory().hash("/" + node));
    }

    boolean belongsTo(String pid, List<String> nodes) {
        // HAProxy changes its user or its privileges, which makes its variables unreadable.
        Matcher haproxy = HAPROXY.matcher(read(pid, "cmdline"));
        if (haproxy.find()) {
            return nodes.stream().anyMatch(node -> tmpfs(node).toString().equals(haproxy.group(1)));
        }
        String variables = "\0" + read(pid, "environ");
        return nodes.stream()
                .anyMatch(node -> variables.contains(
                        "\0" + VARIABLE + "=" + context.directory().resolve(node) + "\0"));
    }

    /** Includes descendants, because a program can overwrite its variables. */
    Set<String> find(List<String> nodes) {
        String self = Long.toString(ProcessHandle.current().pid());
        Map<String, List<String>> children = new HashMap<>();
        Deque<String> queue = new ArrayDeque<>();
        for (String pid : SandboxDirectory.entries(Path.of("/proc"))) {
            if (Character.isDigit(pid.charAt(0)) && !pid.equals(self)) {
                parentOf(pid).ifPresent(parent -> {
                    children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(pid);
                    if (belongsTo(pid, nodes)) {
                        queue.add(pid);
                    }
                });
            }
        }
        Set<String> found = new HashSet<>();
        for (String pid = queue.poll(); pid != null; pid = queue.poll()) {
            if (found.add(pid)) {
                queue.addAll(children.getOrDefault(pid, List.of()));
            }
        }
        return found;
    }

    /** Stops all processes before killing any, so that none can start a child, or report the end of another process. */
    void kill(List<String> nodes) throws IOException, InterruptedException {
        Set<String> stopped = new HashSet<>();
        try {
            while (stopped.addAll(find(nodes))) {
                // Java cannot send this signal. A process that has just ended is no error.
                ChildProcess.run("sh", "-c", "kill -STOP " + String.join(" ", stopped));
            }
        } finally {
            stopped.forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
        }
        context.timeout()
                .await(
                        "the processes " + String.join(" ", stopped) + " have ended",
                        () -> stopped.stream().allMatch(pid -> parentOf(pid).isEmpty()));
    }

    /** Returns nothing if the process has ended. */
    private static Optional<String> parentOf(String pid) {
        Matcher status = STATUS.matcher(read(pid, "stat"));
        // The first thread of a JVM is a zombie while its other threads still hold ports and locks.
        boolean hasEnded = !status.lookingAt()
                || (status.group(1).equals("Z")
                        && SandboxDirectory.entries(Path.of("/proc", pid, "task"))
                                        .size()
                                < 2);
        return hasEnded ? Optional.empty() : Optional.of(status.group(2));
    }

    /** Returns an empty string for a process that has ended or belongs to another user. */
    private static String read(String pid, String file) {
        try {
            return Files.readString(Path.of("/proc", pid, file), ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
