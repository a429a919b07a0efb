package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.skep.protocol.volume.DataRow;
import org.skep.rules.SlotHealthRules;
import org.skep.rules.placement.DataTable;
import org.skep.rules.volume.VolumeUse;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** Deploys the stack {@code app} on simulated hosts, for fixed examples of the rules for data. */
abstract class StackFixture {
    /** The examples change the sources of mounts on purpose. */
    static final String DEPLOY = "stack deploy -d --prune --start-empty --resolve-image never -c - app";

    final World world;
    final Host first;
    final Host second;

    StackFixture(int hostCount) throws IOException {
        world = new World(1, hostCount);
        first = world.hosts.get(0);
        second = world.hosts.get(1);
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).isEmpty();
    }

    static String on(String host) {
        return "deploy: {placement: {constraints: [node.hostname==" + host + "]}}";
    }

    static String db(String name, String keys) {
        return "  " + name + ": {image: db, " + keys + "}\n";
    }

    static String file(String services) {
        return "services:\n" + services + "\nvolumes: {data: {}}";
    }

    void start(String services) {
        world.hosts.stream().skip(1).forEach(host -> run("node update --availability pause " + host.name));
        assertThat(deploy(services).succeeded()).isTrue();
        world.hosts.stream().skip(1).forEach(host -> run("node update --availability active " + host.name));
        world.time.advance(20);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    Clients.Result deploy(String services) {
        Clients.Result result = world.run(Clients.ADMIN, DEPLOY, file(services));
        world.time.advance(3);
        return result;
    }

    String reasons() {
        return world.view().tasks().all().stream()
                .filter(VolumeUse::isActive)
                .map(SlotHealthRules::reason)
                .collect(Collectors.joining("\n"));
    }

    List<String> hostsOf(String service) {
        return world.working("app_" + service).stream()
                .map(container -> container.host.name)
                .toList();
    }

    String run(String line) {
        Clients.Result result = world.run(line);
        assertThat(result.succeeded()).as(result.output()).isTrue();
        return result.output();
    }

    void assertFails(String line, String... messages) {
        Clients.Result result = world.run(line);
        assertThat(result.output()).contains(messages);
        assertThat(result.succeeded()).isFalse();
    }

    void fail(Host host) {
        host.powerOff(/* orderly= */ false);
        world.time.advance(60);
    }

    DataRow row(String service) {
        List<DataRow> rows = DataTable.of(
                world.view(),
                world.requests,
                List.of(world.view().services().named("app_" + service).orElseThrow()));
        assertThat(rows).hasSize(1);
        return rows.get(0);
    }
}
