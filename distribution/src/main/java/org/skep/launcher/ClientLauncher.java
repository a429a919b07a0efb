package org.skep.launcher;

import java.nio.file.Path;
import java.util.List;
import org.skep.client.Skep;

/** Starts {@code skep} with the version and the default state directory of this installation. */
public final class ClientLauncher {

    private ClientLauncher() {}

    public static void main(String[] args) {
        Skep.run(args, ClientLauncher.class.getPackage().getImplementationVersion(), ClientLauncher::defaultStateDir);
    }

    /** Uses the daemon's parser, because the daemon and the client must agree on the directory. */
    private static Path defaultStateDir() {
        try {
            List<DaemonSetting> settings =
                    ConfigFile.read(Path.of(System.getProperty("skep.home", "."), "etc/skep.conf"));
            return NodeConfigParser.of("", settings).stateDir();
        } catch (StartException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
