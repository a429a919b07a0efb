package org.skep.client.ssh;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The user who runs the client. */
public record UserAccount(String name, Path home, Map<String, String> environment) {

    public static UserAccount current() {
        return new UserAccount(
                System.getProperty("user.name"), Path.of(System.getProperty("user.home")), System.getenv());
    }

    public boolean isWindows() {
        return home.getFileSystem().getSeparator().equals("\\");
    }

    /** The directory of the machine's own SSH configuration. */
    Path systemDirectory() {
        return home.getFileSystem()
                .getPath(isWindows() ? environment.getOrDefault("ProgramData", "C:\\ProgramData") : "/etc", "ssh");
    }

    ProcessBuilder shell(String command) {
        return new ProcessBuilder(isWindows() ? List.of("cmd", "/c", command) : List.of("/bin/sh", "-c", command))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Leaves out the environment. */
    @Override
    public String toString() {
        return name;
    }
}
