package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests macvlan and bridge networks, which each host's engine implements on its own. */
abstract class HostNetworkCases extends SharedSwarmCases {

    HostNetworkCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    private static Result docker(VirtualHost host, String arguments) {
        return host.engine().docker(arguments.split(" "));
    }

    private static String throughSkep(VirtualHost host, String arguments) {
        return docker(host, "--host unix://" + host.state().resolve("docker.sock") + " " + arguments)
                .expectSuccess();
    }

    @Test
    void lanReachesTasksBeforeAndAfterAnUpdateOfTheDriver() throws IOException {
        hosts.runExternally(new byte[0], "ip", "addr", "add", "192.0.2.1/24", "dev", "lan")
                .expectSuccess();
        VirtualHost first = hosts.get(1);
        String config = "network create --config-only -o parent=eth0 --gateway 192.0.2.1 --subnet 192.0.2.0/24 ";
        first.skep(config + "--ip-range 192.0.2.64/28 eth").expectSuccess();
        docker(hosts.get(2), config + "--ip-range 192.0.2.32/28 eth").expectSuccess();
        assertThat(first.skep("network create -d macvlan --subnet 192.0.2.0/24 lan")
                        .expect(1)
                        .err())
                .contains("--config-from");
        swarm.skep("network create -d macvlan --scope swarm --attachable --config-from eth lan");
        first.skep("network rm eth").expectSuccess();
        first.skep(config + "--ip-range 192.0.2.16/28 --aux-address printer=192.0.2.16 eth")
                .expectSuccess();
        Path file = Files.writeString(first.home().resolve("lan.yaml"), """
                services:
                  web:
                    image: web:v1
                    networks: [lan]
                    deploy:
                      mode: global
                      placement: {constraints: [node.hostname!=host3]}
                      update_config: {monitor: 100ms}
                networks: {lan: {external: true}}
                """);
        swarm.skep("stack deploy --resolve-image never -c " + file + " site");
        Set<String> tasks = swarm.awaitRunning("site_web", 2);
        assertResponses("web v1");
        assertThat(List.of(first.skep("network inspect lan").out(), throughSkep(first, "network inspect lan")))
                .allSatisfy(json -> assertThat(json).contains("192.0.2.17/24", "eth0"));

        Path jar = Distribution.unpack().bundles().stream()
                .filter(bundle -> bundle.getFileName().toString().startsWith("org.skep.lan"))
                .findFirst()
                .orElseThrow();
        hosts.all()
                .forEach(host -> host.skep("bundle update org.skep.lan " + jar).expectSuccess());

        assertResponses("web v1");
        assertThat(swarm.runningTasks("site_web")).isEqualTo(tasks);
        swarm.skep("service update --image web:v2 --update-monitor 1s site_web");
        assertResponses("web v2");
        assertThat(first.skep("service update -d --publish-add 8099:80 site_web")
                        .err())
                .contains("cannot use the published ports");
        assertThat(swarm.skep("service explain site_web")).contains("cannot use the published ports");
        swarm.skep("stack rm site");
        first.skep("network rm lan eth").expectSuccess();
        assertThat(docker(first, "network ls").expectSuccess()).doesNotContain("macvlan", " eth ");
    }

    @Test
    void refusesARangeThatAnotherHostUses() {
        VirtualHost second = hosts.get(2);
        String config = "network create --config-only -o parent=eth0 --subnet 203.0.113.0/24 --ip-range %s office-eth";
        hosts.get(1).skep(config.formatted("203.0.113.64/27")).expectSuccess();
        second.skep(config.formatted("203.0.113.80/28")).expectSuccess();
        swarm.skep("network create -d macvlan --scope swarm --config-from office-eth office");
        String create = "service create -d --no-resolve-image --name on-%1$s --constraint node.hostname==%1$s"
                + " --restart-delay 1s --network office web:v1";
        swarm.skep(create.formatted("host1"));
        swarm.awaitRunning("on-host1", 1);

        swarm.skep(create.formatted("host2"));

        SwarmFixture.eventually(
                "the task is rejected",
                () -> swarm.skep("service ps --no-trunc on-host2")
                        .contains("range 203.0.113.80/28 overlaps the range 203.0.113.64/27 of node host1"));
        assertThat(swarm.runningTasks("on-host2")).isEmpty();

        swarm.skep("service rm on-host1");
        swarm.awaitRunning("on-host2", 1);
        swarm.skep("service rm on-host2");
        SwarmFixture.eventually(
                "the network is removed",
                () -> hosts.get(1).skep("network rm office").status() == 0);
        List.of(hosts.get(1), second)
                .forEach(host -> host.skep("network rm office-eth").expectSuccess());
    }

    @Test
    @LongTest
    void removesALeftoverTemporaryNetworkAtStartup() {
        VirtualHost host = hosts.get(2);
        String id = docker(host, "network create --config-only --subnet 198.51.100.0/24 left")
                .expectSuccess()
                .strip();
        host.skep("bundle stop org.skep.network").expectSuccess();
        docker(host, "network create --config-from left skep-config-" + id).expectSuccess();

        host.skep("bundle start org.skep.network").expectSuccess();

        SwarmFixture.eventually(
                "the temporary network is removed",
                () -> !docker(host, "network ls").expectSuccess().contains("skep-config-"));
        // The engine releases the configuration after it has stopped listing the network.
        SwarmFixture.eventually(
                "the configuration is unused",
                () -> docker(host, "network rm left").status() == 0);
    }

    private void assertResponses(String version) {
        for (String address : List.of("192.0.2.17", "192.0.2.32")) {
            SwarmFixture.eventually(
                    address + " responds with " + version,
                    () -> hosts.runExternally(new byte[0], "curl", "-fsm", "2", "--noproxy", "*", "http://" + address)
                            .expectSuccess()
                            .startsWith(version));
        }
    }

    @Test
    @LongTest
    void bridgeWorksWithDockerRunUntilAnyManagerRemovesIt() {
        VirtualHost host = hosts.get(1);
        String id = host.skep("network create b1").expectSuccess().strip();
        host.skep("service create --name once --mode global-job --network b1 busybox true")
                .expectSuccess();
        host.skep("service rm once").expectSuccess();

        docker(host, "run -d --name guest --network b1 web:v1").expectSuccess();

        assertThat(host.skep("network rm b1").expect(1).err()).contains("in use by container guest");
        docker(host, "rm -f guest").expectSuccess();
        throughSkep(hosts.get(2), "run --rm --network " + id + " busybox true");
        hosts.get(2).skep("network rm b1").expectSuccess();
        SwarmFixture.eventually(
                "the engine has no copy",
                () -> docker(host, "network inspect b1").status() != 0);
    }
}
