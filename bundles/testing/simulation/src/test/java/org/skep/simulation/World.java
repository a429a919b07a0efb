package org.skep.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.file.DirectoryTree;
import org.skep.control.access.Principal;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;
import org.skep.simulation.host.HostRequests;
import org.skep.simulation.manager.Clients;
import org.skep.simulation.manager.InitialState;
import org.skep.simulation.manager.SimulatedManager;
import org.skep.simulation.time.SimulatedTime;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/** A swarm of simulated hosts, and the record of one run. */
final class World implements AutoCloseable {

    final SimulatedTime time;
    final List<Host> hosts = new ArrayList<>();
    final HostRequests requests = new HostRequests(hosts);
    SimulatedManager manager;
    Clients clients;
    final Observations observed = new Observations(this);
    final Markers markers = new Markers(this);
    final StopOrders stops = new StopOrders(this);
    final DataGuarantees guarantees = new DataGuarantees(this);
    final List<String> log = new ArrayList<>();
    final List<String> violations = new ArrayList<>();

    private final Path directory = Files.createTempDirectory("skep-simulation");
    private final Instant start;

    /** Every other host has GPUs, beginning with {@code host1}. */
    World(long seed, int hostCount) throws IOException {
        time = new SimulatedTime(seed);
        start = time.now();
        for (int number = 1; number <= hostCount; number++) {
            hosts.add(new Host("host" + number, number % 2 * 2, directory, time, observed));
        }
        for (Host host : hosts) {
            host.dataObserver = markers;
            host.sharedStorage = hosts.get(0).sharedStorage;
        }
        startManager(InitialState::create);
        hosts.forEach(manager::join);
        time.advance(3);
    }

    private void startManager(Consumer<Transaction> state) {
        manager = new SimulatedManager(time, hosts, requests, state);
        manager.store.watch(Set.of(Kind.TASK), observed::checkCompletedTasks);
        manager.store.watch(Set.of(Kind.TASK), stops::check);
        try {
            clients = new Clients(manager, time);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void replaceManager(Consumer<Transaction> state) {
        clients.close();
        manager.close();
        startManager(state);
    }

    void log(String line) {
        String text = line;
        for (Host host : hosts) {
            text = text.replace(host.nodeId, host.name);
        }
        log.add("%4ds %s".formatted(Duration.between(start, time.now()).toSeconds(), text));
    }

    /** Records a violation instead of throwing, because the product would catch the exception. */
    void require(boolean holds, String rule, Object subject) {
        if (!holds) {
            violations.add(rule);
            log("VIOLATED: " + rule + ": " + subject);
        }
    }

    Clients.Result run(String line) {
        return run(Clients.ADMIN, line, "");
    }

    Clients.Result run(Principal user, String line, String composeFile) {
        log(user.user() + "> " + line + (composeFile.isEmpty() ? "" : "\n" + composeFile));
        Clients.Result result = clients.shell(user, line, composeFile);
        log("  "
                + (line.contains("--dry-run")
                        ? result.output().strip()
                        : result.succeeded() ? "ok" : result.output().lines().reduce("", (earlier, last) -> last)));
        return result;
    }

    View view() {
        return manager.store.view();
    }

    List<Service> services() {
        return view().services().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList();
    }

    NodeSpec node(Host host) {
        return view().nodes().get(host.nodeId).orElseThrow().getSpec();
    }

    /** Returns the service's working programs, without its pre-start steps and the tasks of jobs. */
    List<Container> working(String service) {
        return hosts.stream()
                .flatMap(host -> host.working().stream())
                .filter(container -> container.service().equals(service) && !container.isFinite())
                .toList();
    }

    int workingSlots(String service) {
        return (int) working(service).stream().map(Container::slot).distinct().count();
    }

    @Override
    public void close() throws IOException {
        try (time) {
            clients.close();
            manager.close();
            DirectoryTree.delete(directory);
        }
    }
}
