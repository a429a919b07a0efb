package org.skep.sandbox;

import java.io.IOException;
import java.nio.file.Path;

/** The values that all parts of the program use. The launcher sets the system properties. */
record Context(SandboxDirectory directory, Path installation, Timeout timeout) {

    static Context ofThisProcess(Timeout timeout) throws IOException {
        return new Context(
                SandboxDirectory.locate(Long.getLong("skep.uid")), Path.of(System.getProperty("skep.home")), timeout);
    }

    static Timeout configuredTimeout() throws SandboxException {
        String seconds = SandboxDirectory.variable("SKEP_SANDBOX_TIMEOUT").orElse("120");
        if (!seconds.matches("(?!0+$)\\d{1,6}")) {
            throw SandboxException.usage("invalid SKEP_SANDBOX_TIMEOUT '" + seconds + "': use a number of seconds");
        }
        return new Timeout(Long.parseLong(seconds));
    }

    String program(String name) {
        return installation.resolve("bin").resolve(name).toString();
    }
}
