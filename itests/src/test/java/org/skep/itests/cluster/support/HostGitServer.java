package org.skep.itests.cluster.support;

import java.util.List;
import org.skep.api.testing.Program;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;

/** An empty Git repository behind OpenSSH, on the loopback address of one host. Accepts the key {@code ~/deploy-key}. */
public record HostGitServer(VirtualHost host, BackgroundProcess sshd) implements AutoCloseable {
    private static final int PORT = 2222;
    /** The server's directory is also the home directory, so that the machine's shell profile does not apply. */
    private static final String SETUP = """
            mkdir -p /run/sshd "$1/git" && cd "$1/git"
            git init -q --bare -b main shop.git
            ssh-keygen -q -t ed25519 -N '' -f host-key
            printf '%s\\n' "ListenAddress 127.0.0.1:$2" "HostKey $PWD/host-key" "AuthorizedKeysFile $1/deploy-key.pub" \\
                "SetEnv HOME=$PWD" 'AcceptEnv GIT_PROTOCOL' 'StrictModes no' 'PidFile none' >sshd.conf
            """;

    public static HostGitServer start(VirtualHost host) {
        host.run("sh", "-ec", SETUP, "-", host.home().toString(), Integer.toString(PORT))
                .expectSuccess();
        List<String> command = List.of(Program.pathOf("sshd"), "-D", "-f", host.home() + "/git/sshd.conf");
        BackgroundProcess sshd = BackgroundProcess.start(host.command(BackgroundProcess.killedOnEof(command)));
        SwarmFixture.eventually(
                "sshd listens", () -> host.run("ss", "-ltn").out().contains(":" + PORT));
        return new HostGitServer(host, sshd);
    }

    public String url() {
        return "ssh://root@127.0.0.1:" + PORT + host.home() + "/git/shop.git";
    }

    public String fingerprint() {
        return host.run("ssh-keygen", "-lf", host.home() + "/git/host-key")
                .expectSuccess()
                .split(" ")[1];
    }

    /** Returns the variables with which {@code git} can commit and push on the host. */
    public List<String> clientVariables() {
        return List.of(
                "GIT_SSH_COMMAND=ssh -q -F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -i "
                        + host.home() + "/deploy-key",
                "GIT_CONFIG_GLOBAL=/dev/null",
                "GIT_AUTHOR_NAME=Test",
                "GIT_COMMITTER_NAME=Test",
                "EMAIL=test@example.com");
    }

    @Override
    public void close() {
        sshd.close();
    }
}
