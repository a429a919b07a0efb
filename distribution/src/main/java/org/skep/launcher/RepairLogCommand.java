package org.skep.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.file.IoReasons;
import org.skep.raft.LogRepair;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code skepd repair-log} command, which checks and repairs a damaged Raft log. */
@Command(
        name = "repair-log",
        usageHelpAutoWidth = true,
        description = "Checks the Raft log of a stopped node. With --apply, keeps a copy and drops damaged entries.")
final class RepairLogCommand {

    @Option(names = "--help", usageHelp = true, description = "Show this help and exit")
    private boolean help;

    @Option(names = "--apply", description = "Repair the log; without this flag, nothing is changed")
    private boolean apply;

    @Option(
            names = "--state-dir",
            paramLabel = "DIR",
            description = "The node's state directory (default: same as skepd)")
    private String stateDir;

    boolean help() {
        return help;
    }

    /** Returns the settings from {@code etc/skep.conf}, followed by this command's flags. */
    List<DaemonSetting> appendTo(List<DaemonSetting> fileSettings) {
        List<DaemonSetting> settings = new ArrayList<>(fileSettings);
        if (stateDir != null) {
            settings.add(DaemonSetting.flag(SettingKey.STATE_DIR, stateDir));
        }
        return settings;
    }

    int run(Path path, PrintStream out) {
        Path raftDirectory = path.resolve("raft");
        if (!Files.isDirectory(raftDirectory)) {
            throw StartException.failed("there is no log in " + path + ": this node is not a swarm manager", null);
        }
        try (StateDirectory state = StateDirectory.open(path)) {
            return LogRepair.run(state.path().resolve("raft"), apply, out);
        } catch (IOException e) {
            throw StartException.failed("cannot use the state directory " + path + ": " + IoReasons.of(e), e);
        }
    }
}
