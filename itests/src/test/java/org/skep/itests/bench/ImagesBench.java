package org.skep.itests.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run images}: pushes an image on a manager and starts it on three workers, through Skep's store
 * and through docker-registry. Skep starts the tasks in both cases. Prints {@code label|Skep|unit|peer} lines.
 */
public final class ImagesBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int WORKERS = 3;

    private final VirtualHost manager;
    private final SwarmFixture swarm;
    private final int megabytes;

    private ImagesBench(VirtualHosts hosts, int megabytes) {
        this.megabytes = megabytes;
        manager = hosts.get(1);
        for (VirtualHost host : hosts.all()) {
            host.skepd().options("--runtime", "docker");
            allowPeerRegistry(host);
        }
        swarm = SwarmFixture.of(List.of(manager), hosts.all().subList(1, 1 + WORKERS));
    }

    public static void main(String[] arguments) {
        VirtualHosts hosts = VirtualHosts.of(1 + WORKERS).withEngines();
        hosts.start("images");
        boolean done = false;
        try {
            new ImagesBench(hosts, Integer.parseInt(arguments[0])).measure();
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private String peerAddress() {
        return manager.address() + ":5000";
    }

    /** The peer serves plain HTTP. An engine reloads this setting on SIGHUP. */
    private void allowPeerRegistry(VirtualHost host) {
        shell(host, "echo '{\"insecure-registries\": [\"" + peerAddress() + "\"]}' >daemon.json");
        ProcessRunner.run(
                        List.of("kill", "-s", "HUP", Long.toString(host.engine().pid())))
                .expectSuccess();
        SwarmFixture.eventually(
                "the engine allows the registry",
                () -> shell(host, "docker info").contains(peerAddress()));
    }

    private void measure() {
        String configuration = "{version: 0.1, storage: {filesystem: {rootdirectory: registry}}, http: {addr: \"%s\"}}"
                .formatted(peerAddress());
        shell(manager, "echo '" + configuration + "' >registry.yml");
        shell(manager, "docker-registry serve registry.yml >registry.log 2>&1 &");
        String probe = "curl -s --noproxy '*' " + peerAddress() + "/v2/";
        SwarmFixture.eventually(
                "docker-registry listens", () -> shell(manager, probe).equals("{}"));

        // The first task of a daemon starts more slowly, which would count against the peer.
        swarm.skep("service create -q --mode global --name first busybox sleep 9999");
        List<Double> peer = distribute("peer", peerAddress(), "docker");
        List<Double> skep = distribute("skep", "skep.internal", "docker -H unix://state/docker.sock");

        System.out.printf(Locale.ROOT, "new image of %d MB|%.1f|s|%.1f%n", megabytes, skep.get(0), peer.get(0));
        System.out.printf(Locale.ROOT, "change of one small layer|%.1f|s|%.1f%n", skep.get(1), peer.get(1));
    }

    /** Returns the seconds for a new image and for its second version. Each call has its own random layers. */
    private List<Double> distribute(String name, String registry, String docker) {
        shell(
                manager,
                "mkdir %1$s; head -c %2$dMB /dev/urandom >%1$s/large".formatted(name, megabytes)
                        + "; printf 'FROM busybox\\nCOPY large /\\nCOPY small /\\n' >" + name + "/Dockerfile");
        List<Double> seconds = new ArrayList<>();
        for (int version = 1; version <= 2; version++) {
            String image = registry + "/app:" + version;
            String service = name + version;
            shell(
                    manager,
                    "head -c 100kB /dev/urandom >%1$s/small; DOCKER_BUILDKIT=0 docker build -q -t %2$s %1$s; sync"
                            .formatted(name, image));
            seconds.add(MultiHostBench.timeUntil(
                    () -> {
                        shell(manager, docker + " push -q " + image);
                        swarm.skep("service create -d --mode global --constraint node.role==worker --name " + service
                                + " " + image + " sleep 9999");
                    },
                    () -> swarm.runningTasks(service).size() == WORKERS));
        }
        return seconds;
    }

    private static String shell(VirtualHost host, String script) {
        return host.run(new byte[0], TIMEOUT, List.of("sh", "-ec", "cd " + host.home() + "; " + script))
                .expectSuccess()
                .strip();
    }
}
