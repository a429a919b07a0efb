package org.skep.itests.cluster.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;

/** SeaweedFS on a virtual host. */
public record S3Server(VirtualHost host, BackgroundProcess process) implements AutoCloseable {

    public static final String CREDENTIALS = "AWS_ACCESS_KEY_ID=skep\nAWS_SECRET_ACCESS_KEY=s3-secret-key\n";

    public static S3Server start(VirtualHost host) throws IOException {
        host.run("weed", "version").expectSuccess();
        Path home = host.home();
        Path config = Files.writeString(home.resolve("s3.json"), """
                {"identities": [{"name": "skep", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "skep", "secretKey": "s3-secret-key"}]}]}
                """);
        // The server has sockets with fixed names in /tmp, through which the servers of parallel tests would connect.
        String script = "mount -t tmpfs tmpfs /tmp && exec >%s 2>&1 weed server -ip=%s -dir=%s -s3 -s3.config=%s"
                        .formatted(
                                home.resolve("weed.log"),
                                host.address(),
                                Files.createDirectory(home.resolve("s3")),
                                config)
                + " -s3.port.iceberg=0 -s3.localSocket=/run/s3.sock -filer.localSocket=/run/filer.sock"
                + " -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=50 -volume.minFreeSpace=0";
        return new S3Server(
                host,
                BackgroundProcess.start(host.command(
                        BackgroundProcess.killedOnEof(List.of("unshare", "--mount", "sh", "-c", script)))));
    }

    public String location() {
        return "s3:http://" + host.address() + ":8333/backups";
    }

    /** The server lists objects before it can store them. */
    public void awaitReady() {
        SwarmFixture.eventually(
                "the S3 server is ready",
                () -> get("9333/dir/assign").contains("\"fid\"")
                        && !get("8333/").isEmpty());
    }

    private String get(String portAndPath) {
        return host.run("curl", "-s", "--noproxy", "*", "http://" + host.address() + ":" + portAndPath)
                .out();
    }

    @Override
    public void close() {
        process.close();
    }
}
