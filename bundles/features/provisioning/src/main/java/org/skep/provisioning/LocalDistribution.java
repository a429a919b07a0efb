package org.skep.provisioning;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;

/** The distribution that this daemon runs from. */
record LocalDistribution(String home) {

    static LocalDistribution running() {
        return new LocalDistribution(System.getProperty("skep.home", "."));
    }

    /** Returns a hash of the distribution's files that does not depend on where it is installed. */
    String fingerprint() throws InterruptedException {
        Process process = start("sh", "-c", HostScript.text(), "skep", "fingerprint", home);
        try (InputStream out = process.getInputStream()) {
            return new String(out.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Returns a tar archive of the distribution, without this host's configuration. It is not compressed, because the
     * jars already are.
     */
    InputStream archive() {
        return start("tar", "c", "-C", home, "bin", "bundles", "lib", "share").getInputStream();
    }

    private static Process start(String... command) {
        try {
            Process process =
                    ChildProcess.start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
            process.getOutputStream().close();
            return process;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    static SkepException unreadable(IOException e) {
        return SkepException.resource(
                "PROGRAM_UNREADABLE", "cannot read the local Skep installation: " + IoReasons.of(e), "", e);
    }
}
