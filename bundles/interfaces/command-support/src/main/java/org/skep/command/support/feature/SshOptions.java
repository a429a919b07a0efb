package org.skep.command.support.feature;

import org.skep.api.command.Recorded;
import picocli.CommandLine.Option;

/** The options for logging in to hosts over SSH. Only public key authentication is supported. */
public final class SshOptions {

    @Option(
            names = {"-i", "--identity"},
            paramLabel = "FILE|-",
            description = "Private key to log in with (default: the keys in your SSH agent, or else in ~/.ssh)")
    private String identity = "";

    @Recorded
    @Option(
            names = "--host-key",
            paramLabel = "SHA256:...",
            description = "Expected fingerprint of the host key (default: ask you to confirm an unknown key)")
    private String hostKeyFingerprint = "";

    public String identity() {
        return identity;
    }

    public String hostKeyFingerprint() {
        return hostKeyFingerprint;
    }
}
