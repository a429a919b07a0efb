package org.skep.client;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.shell.line.ShellLine;

/**
 * The command line of {@code skep}. The client's flags come first, and the first other argument starts the command.
 *
 * @param hosts the values of {@code -H}
 * @param file a batch file, or {@code -} for standard input
 * @param batchFlags the flags for {@code source}
 * @param words the command's arguments; empty for the interactive shell or a batch
 */
public record ClientArguments(
        boolean help,
        boolean version,
        Optional<Path> stateDir,
        List<String> hosts,
        Optional<Path> sshConfig,
        List<Path> allowedPaths,
        List<String> allowedVariables,
        Optional<String> file,
        List<String> batchFlags,
        List<String> words) {

    public static final String USAGE = """
            Usage: skep [-H HOST | --state-dir DIR] [COMMAND...]
                   skep [-H HOST | --state-dir DIR] [BATCH-OPTIONS] -f FILE
                   skep [-H HOST | --state-dir DIR] [BATCH-OPTIONS] < FILE
            Connects to skepd to open a shell, or to run a command or a batch of commands.
              -H, --host=HOST       A remote node, as ssh://[USER@]HOST[:PORT]; repeat it, or use commas,
                                      for the first manager that responds (default: $SKEP_HOST)
              -F, --ssh-config=FILE Use this file instead of ~/.ssh/config (default: $SKEP_SSH_CONFIG)
                  --allow-path=PATH Let a remote node use this file or directory too (repeatable)
                  --allow-env=NAME  Let a remote node read this variable too (repeatable)
                  --state-dir=DIR   The state directory of the daemon on this host
                                      (default: $SKEP_STATE_DIR, or skepd's default)
              -f, --file=FILE       Run the commands in a file, '-' for standard input
              -e, --echo            Print each command of a batch before it runs
                  --keep-going      Continue a batch after a command fails
                  --var=NAME=VALUE  Replace ${NAME} in a batch (repeatable)
                  --var=NAME        The same, with the value from the environment
                  --var-file=FILE   Read variables from an env file (repeatable)
                  --check           Report the errors of a batch, and run nothing
                  --help            Show this help and exit; 'skep help' shows the commands
                  --version         Show the client's version and exit

            Give COMMAND as separate arguments, or as one quoted command line:
              skep service create --name web --replicas 3 nginx
              skep 'service ls | grep web'""";

    static ClientArguments parse(String... args) {
        FlagReader reader = new FlagReader(args);
        boolean help = false;
        boolean version = false;
        List<String> batchFlags = new ArrayList<>();
        Optional<Path> stateDir = Optional.empty();
        List<String> hosts = new ArrayList<>();
        Optional<Path> sshConfig = Optional.empty();
        List<Path> allowedPaths = new ArrayList<>();
        List<String> allowedVariables = new ArrayList<>();
        Optional<String> file = Optional.empty();
        while (reader.atFlag()) {
            String flag = reader.flag();
            switch (flag) {
                case "--help" -> help = true;
                case "--version" -> version = true;
                case "--keep-going", "-e", "--echo", "--check" -> batchFlags.add(flag);
                case "--var", "--var-file" -> batchFlags.add(flag + "=" + reader.value(flag));
                case "--state-dir" -> stateDir = Optional.of(Path.of(reader.value(flag)));
                case "-H", "--host" -> hosts.add(reader.value(flag));
                case "-F", "--ssh-config" -> sshConfig = Optional.of(Path.of(reader.value(flag)));
                case "--allow-path" -> allowedPaths.add(Path.of(reader.value(flag)));
                case "--allow-env" -> allowedVariables.add(reader.value(flag));
                case "-f", "--file" -> file = Optional.of(reader.value(flag));
                default -> throw ClientException.usage("unknown flag '" + flag + "'");
            }
        }
        List<String> words = reader.rest();
        if (file.isPresent() && !words.isEmpty()) {
            throw ClientException.usage(
                    "-f cannot be combined with a command: unexpected argument '" + words.get(0) + "'");
        }
        if (stateDir.isPresent() && !hosts.isEmpty()) {
            throw ClientException.usage("-H cannot be combined with --state-dir, which selects a daemon on this host");
        }
        return new ClientArguments(
                help, version, stateDir, hosts, sshConfig, allowedPaths, allowedVariables, file, batchFlags, words);
    }

    /** Rejects the flags that would be ignored with harm if there is no batch. */
    void requireNoBatchFlags() {
        if (batchFlags.stream().anyMatch(flag -> flag.equals("--check") || flag.startsWith("--var"))) {
            throw ClientException.usage("--check and --var apply only to a batch: add -f FILE");
        }
    }

    /** Returns the remote hosts, separated by commas, or empty for the daemon on this host. */
    Optional<String> remoteHosts(Map<String, String> environment) {
        if (!hosts.isEmpty() || stateDir.isPresent()) {
            return Optional.of(String.join(",", hosts)).filter(text -> !text.isEmpty());
        }
        Optional<String> host =
                Optional.ofNullable(environment.get("SKEP_HOST")).filter(text -> !text.isEmpty());
        if (host.isPresent() && !environment.getOrDefault("SKEP_STATE_DIR", "").isEmpty()) {
            throw ClientException.usage("SKEP_HOST and SKEP_STATE_DIR select different daemons: unset one of them");
        }
        return host;
    }

    /** Returns the command in the shell's syntax. */
    String command() {
        return ShellLine.of(words);
    }

    /** Returns the command that runs a batch from standard input. */
    String batchCommand() {
        List<String> source = new ArrayList<>(List.of("source"));
        source.addAll(batchFlags);
        source.add("-");
        return ShellLine.of(source);
    }

    private static final class FlagReader {

        private final List<String> args;
        private int next;
        private String inlineValue;

        FlagReader(String... args) {
            this.args = Arrays.asList(args);
        }

        boolean atFlag() {
            if (next < args.size() && args.get(next).equals("--")) {
                next++;
                return false;
            }
            return next < args.size()
                    && args.get(next).startsWith("-")
                    && args.get(next).length() > 1;
        }

        /**
         * Returns the next flag's name. The value of {@code --name=value} or {@code -fvalue} is kept for
         * {@link #value}.
         */
        String flag() {
            String arg = args.get(next++);
            int equals = arg.indexOf('=');
            inlineValue = null;
            if (arg.startsWith("--") && equals > 0) {
                inlineValue = arg.substring(equals + 1);
                return arg.substring(0, equals);
            }
            if (arg.matches("(?s)-[fFH].+")) {
                inlineValue = arg.substring(2).replaceFirst("^=", "");
                return arg.substring(0, 2);
            }
            return arg;
        }

        String value(String flag) {
            if (inlineValue == null && next >= args.size()) {
                throw ClientException.usage("flag '" + flag + "' needs a value");
            }
            String value = inlineValue == null ? args.get(next++) : inlineValue;
            if (value.isEmpty()) {
                throw ClientException.usage("flag '" + flag + "' needs a value");
            }
            return value;
        }

        List<String> rest() {
            return List.copyOf(args.subList(next, args.size()));
        }
    }
}
