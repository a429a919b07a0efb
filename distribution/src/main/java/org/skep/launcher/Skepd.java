package org.skep.launcher;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.RebootCommand;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of {@code skepd}, the node daemon. */
public final class Skepd {

    private Skepd() {}

    public static void main(String[] args) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        int status;
        try {
            status = run(args, out, err);
        } catch (StartException e) {
            err.println("skepd: " + e.getMessage());
            status = e.exitStatus();
        } catch (ParameterException e) {
            err.println("skepd: " + usageError(e));
            status = 2;
        }
        System.exit(status);
    }

    /**
     * Returns the message for a usage error. Of the unknown arguments, the message shows only the first argument,
     * without the argument's value, because the arguments may contain a join token.
     */
    static String usageError(ParameterException e) {
        String helpHint = " (see 'skepd --help')";
        if (!(e instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return e.getMessage().lines().findFirst().orElse("") + helpHint;
        }
        String first = unmatched.getUnmatched().get(0).split("=", 2)[0].replaceFirst("SWMTKN-.*", "SWMTKN-...");
        boolean isJoinArgument = first.contains("join") || first.contains("token") || first.contains("SWMTKN");
        return (first.startsWith("-") ? "Unknown option: '" : "Unmatched argument: '") + first + "'"
                + (isJoinArgument ? " (start skepd, then run 'skep swarm join --token TOKEN ADDRESS')" : helpHint);
    }

    private static int run(String[] args, PrintStream out, PrintStream err) {
        SkepdFlags flags = new SkepdFlags();
        RepairLogCommand repair = new RepairLogCommand();
        CommandLine commandLine = new CommandLine(flags).addSubcommand(repair);
        boolean isRepair = commandLine.parseArgs(args).hasSubcommand();
        if (flags.help() || repair.help()) {
            (isRepair ? commandLine.getSubcommands().get("repair-log") : commandLine).usage(out);
            return 0;
        }
        String version = version();
        if (flags.version()) {
            out.println("skepd " + version);
            return 0;
        }
        Path home =
                Path.of(System.getProperty("skep.home", ".")).toAbsolutePath().normalize();
        Installation installed = new Installation(Path.of(
                Objects.requireNonNullElse(System.getenv(LocalVersions.INSTALLED_HOME_VARIABLE), home.toString())));
        List<DaemonSetting> fileSettings = ConfigFile.read(configFile(installed));
        if (isRepair) {
            return repair.run(
                    NodeConfigParser.of(version, repair.appendTo(flags.appendTo(fileSettings)))
                            .stateDir(),
                    out);
        }
        List<DaemonSetting> settings = flags.appendTo(fileSettings);
        NodeConfig config = NodeConfigParser.of(version, settings);
        Optional<ReleaseKey> releaseKey = NodeConfigParser.releaseKey(settings);
        RebootCommand rebootCommand = NodeConfigParser.rebootCommand(settings);
        MavenRepository repository = NodeConfigParser.mavenRepository(settings);
        Distribution distribution = Distribution.at(home);
        List<String> arguments = List.of(args);
        DaemonRestarter restarter = new DaemonRestarter(installed, config.stateDir(), arguments);
        LocalVersions versions = new LocalVersions(
                config.stateDir().resolve("versions"),
                new Installation(home),
                installed,
                releaseKey,
                arguments,
                restarter);
        if (flags.check()) {
            Optional<String> obstacle = versions.findUpgradeObstacle();
            out.println(obstacle.orElse("skepd " + version));
            return obstacle.isPresent() ? 1 : 0;
        }
        return new NodeDaemon(config, distribution, versions, restarter, out, err).run(rebootCommand, repository);
    }

    private static Path configFile(Installation installed) {
        String selected = System.getenv().getOrDefault("SKEPD_CONFIG", "");
        if (selected.isEmpty()) {
            return installed.home().resolve("etc/skep.conf");
        }
        if (Files.notExists(Path.of(selected))) {
            throw StartException.usage("SKEPD_CONFIG: the file '" + selected + "' does not exist");
        }
        return Path.of(selected);
    }

    private static String version() {
        String version = Skepd.class.getPackage().getImplementationVersion();
        return version == null ? "unknown" : version;
    }
}
