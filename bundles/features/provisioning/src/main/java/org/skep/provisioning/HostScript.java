package org.skep.provisioning;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Provides {@code host.sh}, the POSIX shell script that runs the provisioning steps on a host. */
final class HostScript {

    private HostScript() {}

    static String text() {
        try (InputStream in = HostScript.class.getResourceAsStream("host.sh")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the command that runs a step, quoted for any login shell. A user other than root needs passwordless sudo.
     */
    static String command(String user, String step, List<String> arguments) {
        // "skep" becomes $0 of the script, and the step becomes $1.
        return Stream.concat(Stream.of("sh", "-c", text(), "skep", step), arguments.stream())
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", user.equals("root") ? "exec " : "exec sudo -n ", ""));
    }
}
