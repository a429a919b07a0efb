package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.KNOT;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.PEBBLE;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.PebbleServer;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Obtains a wildcard certificate from Pebble, with dynamic updates to Knot. */
@Requires({HAPROXY, PEBBLE, OPENSSL, KNOT})
@LongTest
class WildcardIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(1);

    private static final String KEY = "c2tlcC10ZXN0LWtleS1za2VwLXRlc3Qta2V5LXNrZXA=";
    private static final String OPTIONS =
            "dns-options=RFC2136_NAMESERVER=127.0.0.1,RFC2136_TSIG_KEY=skep,RFC2136_TSIG_SECRET=";

    private final VirtualHost host = hosts.get(1);

    @Test
    void obtainsAndSharesAWildcardCertificate() throws IOException {
        host.skepd().options("--runtime", "process");
        SwarmFixture swarm = SwarmFixture.of(List.of(host), List.of());
        BackgroundProcess knot = startKnot();
        try (knot;
                PebbleServer pebble = new PebbleServer(host, "-dnsserver", "127.0.0.1:53")) {
            Path root = pebble.saveRoot();
            eventually("Knot responds", () -> !query("SOA", "shop.test").isEmpty());
            host.skepd()
                    .shell()
                    .run("secret create acme-ca -", pebble.serverCertificate(), SwarmFixture.TIMEOUT)
                    .expectSuccess();
            swarm.skep("plugin set ingress acme-ca-secret=acme-ca acme-directory=" + pebble.directory()
                    + " dns-provider=rfc2136 dns-resolvers=127.0.0.1 " + OPTIONS + KEY.replace('c', 'd'));
            swarm.skep("service create --detach --replicas 0 --name web"
                    + " --route '*.shop.test,redirect=other.test,tls=acme' x true");
            eventually(
                    "the wrong key is reported",
                    () -> swarm.skep("route ls")
                            .contains("rfc2136 cannot add the TXT record _acme-challenge.shop.test."));

            swarm.skep("plugin set ingress " + OPTIONS + KEY);
            swarm.skep("certificate renew '*.shop.test'");
            eventually(
                    "the wildcard is served",
                    () -> redirect(root, "a.shop.test").equals("https://other.test/"));
            eventually(
                    "the record is removed",
                    () -> query("TXT", "_acme-challenge.shop.test").isEmpty());

            swarm.skep("service update --detach --route-add www.shop.test,redirect=exact.test,tls=acme web");
            eventually(
                    "the exact route wins",
                    () -> redirect(root, "www.shop.test").equals("https://exact.test/"));
            assertThat(table(host, "route ls", "Status")).containsOnly(List.of("Ready"));
            assertThat(swarm.skep("certificate ls")).contains("*.shop.test").doesNotContain("www");
            assertThat(host.run("grep", "-rlF", KEY, host.state().toString()).out())
                    .isEmpty();
        }
    }

    private BackgroundProcess startKnot() throws IOException {
        Path directory = Files.createDirectories(host.home().resolve("knot"));
        Files.writeString(directory.resolve("shop.test.zone"), """
                @ 1 SOA ns admin 1 1 1 1 1
                @ 1 NS ns
                ns 1 A 127.0.0.1
                """);
        Path config = Files.writeString(directory.resolve("knot.conf"), """
                server:
                  listen: 127.0.0.1@53
                  rundir: /run
                log:
                  - target: %1$s/knot.log
                    any: info
                database:
                  storage: %1$s
                key:
                  - id: skep
                    algorithm: hmac-sha256
                    secret: %2$s
                acl:
                  - id: update
                    key: skep
                    action: update
                zone:
                  - domain: shop.test
                    storage: %1$s
                    acl: update
                """.formatted(directory, KEY));
        return BackgroundProcess.start(
                host.command(BackgroundProcess.killedOnEof(List.of("knotd", "-c", config.toString()))));
    }

    private String query(String type, String name) {
        return host.run("kdig", "+short", "@127.0.0.1", type, name)
                .expectSuccess()
                .strip();
    }

    private String redirect(Path root, String name) {
        return host.run(
                        "curl",
                        "-s",
                        "--noproxy",
                        "*",
                        "--cacert",
                        root.toString(),
                        "--resolve",
                        name + ":443:127.0.0.1",
                        "-w%{redirect_url}",
                        "https://" + name + "/")
                .out();
    }
}
