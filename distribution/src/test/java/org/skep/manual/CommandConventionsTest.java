package org.skep.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.shell.command.CommandModel;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that all shipped commands use the same flags for the same purpose. */
class CommandConventionsTest {

    private static final Set<String> CREATE_VERBS = Set.of("init", "create", "add", "install", "join");
    private static final Set<String> REMOVE_VERBS =
            Set.of("rm", "uninstall", "unlink", "unschedule", "unsilence", "logout");
    private static final Set<String> LIST_VERBS = Set.of(
            "ls",
            "ps",
            "history",
            "services",
            "snapshots",
            "runs",
            "silences",
            "top",
            "stats",
            "status",
            "diff",
            "diag",
            "inspect");

    /** Commands that delete data. */
    private static final Set<String> PROMPTING_VERBS = Set.of("prune", "purge", "forget", "restore");

    /** Commands that wait for a host, a repository or a plug-in, and that cannot detach. */
    private static final Set<String> WAITING_COMMANDS = Set.of(
            "node create",
            "swarm join",
            "swarm migrate",
            "backup-target forget",
            "bundle install",
            "bundle update",
            "bundle start",
            "bundle stop");

    @Test
    void commandsHaveTheConventionalFlags() throws Exception {
        Map<String, CommandModel> commands = HelpTexts.bundleCommands();
        assertThat(commands).containsKeys("service create", "route ls", "backup status");
        assertThat(commands.keySet()).containsAll(WAITING_COMMANDS);

        // The compose commands have the flags of Docker Compose, where --timeout limits the stop of a container.
        assertThat(commands.keySet().stream()
                        .filter(name -> !name.startsWith("compose "))
                        .flatMap(name -> requiredFlags(name, commands.get(name).spec()).stream()
                                .filter(flag -> commands.get(name).spec().findOption(flag) == null)
                                .map(flag -> name + " lacks " + flag)))
                .isEmpty();
    }

    private static List<String> requiredFlags(String name, CommandSpec spec) {
        String verb = name.substring(name.lastIndexOf(' ') + 1);
        List<String> flags = new ArrayList<>();
        if (CREATE_VERBS.contains(verb)) {
            flags.add("--if-not-exists");
        }
        if (REMOVE_VERBS.contains(verb)) {
            flags.add("--if-exists");
        }
        if (LIST_VERBS.contains(verb) || name.equals("route logs")) {
            flags.add("--format");
        }
        if (PROMPTING_VERBS.contains(verb)) {
            flags.add("--force");
        }
        if (spec.findOption("--detach") != null || spec.findOption("--wait") != null) {
            flags.addAll(List.of("--detach", "--wait", "--timeout"));
        }
        if (verb.equals("wait") || WAITING_COMMANDS.contains(name)) {
            flags.add("--timeout");
        }
        return flags;
    }
}
