package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeSpec;

/** Creates the Skep swarm beside swarm mode, on another port and with other subnets. */
record SwarmCreator(SwarmLifecycle swarm, int port) {
    /** Swarm mode allocates subnets from the start of 10.0.0.0/8 by default. */
    private static final List<String> POOLS =
            List.of("10.128.0.0/9", "10.64.0.0/10", "10.32.0.0/11", "10.16.0.0/12", "10.0.0.0/12");

    void create(SwarmModeState source) throws InterruptedException {
        List<Cidr> used = new ArrayList<>();
        source.networks().forEach(network -> used.addAll(SwarmModeState.subnets(network)));
        source.nodes()
                .forEach(node ->
                        Cidr.parseAddress(text(node.json(), "Status.Addr")).ifPresent(used::add));
        String pool = POOLS.stream()
                .filter(candidate ->
                        used.stream().noneMatch(Cidr.parse(candidate).orElseThrow()::overlaps))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "MIGRATION_REFUSED",
                        "cannot create the Skep swarm: swarm mode or the hosts use each of the address pools " + POOLS,
                        "run \"swarm init --listen-addr 0.0.0.0:" + port + " --default-addr-pool CIDR\" first"));
        String listenHost = source.localAddress().contains(":") ? "::" : "0.0.0.0";
        swarm.init(new SwarmLifecycle.Creation(
                new SwarmLifecycle.Addresses(
                        Optional.of(new Endpoint(source.localAddress(), port).toString()),
                        Optional.of(new Endpoint(listenHost, port).toString()),
                        Optional.empty()),
                NodeSpec.Availability.ACTIVE,
                ClusterSpec.getDefaultInstance(),
                List.of(pool),
                0,
                0));
    }
}
