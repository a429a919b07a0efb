package org.skep.launcher;

import java.nio.file.Path;
import java.util.List;

/** Finds the default state directory, on which the daemon and the client must agree. */
public final class StateLocation {

    /** The default for a daemon that runs as root. */
    public static final Path ROOT_DEFAULT = Path.of("/var/lib/skep");

    private StateLocation() {}

    /**
     * Returns the state directory that an installation's daemon uses.
     *
     * @throws IllegalArgumentException if {@code etc/skep.conf} is invalid
     */
    public static Path of(Path home) {
        try {
            List<DaemonSetting> settings = ConfigFile.read(home.resolve("etc/skep.conf"));
            return NodeConfigParser.of("", settings).stateDir();
        } catch (StartException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
