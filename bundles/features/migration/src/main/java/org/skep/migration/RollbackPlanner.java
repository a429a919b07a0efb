package org.skep.migration;

import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.control.Control;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;

/** Checks whether the services can return to swarm mode, and finds the nodes that have their data now. */
record RollbackPlanner(MigrationContext context, Findings findings) {

    void check() throws InterruptedException {
        MigrationPlan plan = context.plan();
        checkSwarmMode(SwarmModeState.read(context.swarmMode()));
        Set<String> ready = new HashSet<>();
        for (Node node : context.control().nodes().list()) {
            if (node.getStatus().getState() == NodeStatus.State.READY) {
                ready.add(node.getId());
            } else {
                findings.refuse(
                        "node " + node.getDescription().getHostname() + " is down in Skep, and may still run tasks",
                        "start the node, or remove it with \"node rm\"");
            }
        }
        Map<String, String> hostnames =
                new LinkedHashMap<>(context.engines(plan).hostnames());
        hostnames.keySet().retainAll(ready);
        NodeEngines engines = new NodeEngines(context.control(), hostnames);
        engines.refuseStandaloneContainers(plan.source().migratedNetworkNames(), findings);
        if (context.journal().phase().runsInSkep()) {
            new AnonymousVolumeCheck(plan.source(), context.discardAnonymousVolumes(), findings)
                    .checkRollback(engines, plan.serviceNames());
            checkOtherServices();
            busyVolumes().forEach(problem -> findings.refuse(problem, "wait until the operation has ended"));
            currentHomes();
            warnAboutOutdatedCopies();
        }
    }

    /** The rollback removes the record of these copies, and swarm mode cannot distinguish them from current data. */
    private void warnAboutOutdatedCopies() {
        for (Volume volume : migratedVolumes()) {
            Stream.of(VolumeLocation.State.MOVED, VolumeLocation.State.OUTDATED)
                    .flatMap(state -> VolumeLocations.inState(volume, state).stream())
                    .filter(copy -> context.plan().skepNodeIds().containsValue(copy.getNodeId()))
                    .forEach(copy -> findings.warn("node " + VolumeLocations.nodeName(copy)
                            + " has an outdated copy of volume " + Names.of(volume)
                            + ", on which swarm mode may start a task (after the rollback, exclude the node with a"
                            + " placement constraint, or remove the copy there with \"docker volume rm\")"));
        }
    }

    private List<Volume> migratedVolumes() {
        Set<String> names = volumeNames();
        return context.control().volumes().list().stream()
                .filter(volume -> names.contains(Names.of(volume)))
                .toList();
    }

    private void checkSwarmMode(SwarmModeState now) {
        now.nodes().stream()
                .filter(node -> !node.isReady())
                .forEach(node -> findings.refuse(
                        "node " + node.hostname() + " is down in swarm mode",
                        "start the node, or remove it with \"docker node rm\""));
        Set<String> services =
                now.services().stream().map(SwarmModeService::name).collect(Collectors.toSet());
        for (SwarmModeService service : context.plan().source().migratedServices()) {
            if (!services.contains(service.name())) {
                findings.refuse(
                        "service " + service.name() + " was removed from swarm mode",
                        "create a service with this name and mode there; the rollback replaces its specification");
            }
            for (String kind : List.of("Secret", "Config")) {
                list(service.spec(), "TaskTemplate.ContainerSpec." + kind + "s").stream()
                        .filter(reference -> now.contentId(kind, text(reference, kind + "Name"))
                                .isEmpty())
                        .forEach(reference -> findings.refuse(
                                kind.toLowerCase(Locale.ROOT) + " " + text(reference, kind + "Name")
                                        + " was removed from swarm mode",
                                "create it there again"));
            }
        }
    }

    /** A service that stays in Skep would keep a network from being replaced, or be a second writer of a volume. */
    private void checkOtherServices() {
        Set<String> migratedNetworkNames = context.plan().source().migratedNetworkNames();
        Map<String, String> networks = new HashMap<>();
        for (Network network : context.control().networks().list()) {
            networks.put(network.getId(), network.getSpec().getAnnotations().getName());
        }
        for (Service service : context.control().services().list()) {
            String name = service.getSpec().getAnnotations().getName();
            if (context.plan().serviceNames().contains(name)) {
                continue;
            }
            Stream.concat(
                            service.getSpec().getTask().getNetworksList().stream()
                                    .map(attachment -> networks.getOrDefault(attachment.getTarget(), ""))
                                    .filter(migratedNetworkNames::contains)
                                    .map(network -> "network " + network),
                            SlotVolumes.named(service.getSpec()).stream()
                                    .map(Mount::getSource)
                                    .filter(volumeNames()::contains)
                                    .map(volume -> "volume " + volume))
                    .forEach(used -> findings.refuse(
                            "service " + name + " exists only in Skep, and uses the migrated " + used,
                            "remove the service"));
        }
    }

    /** Returns the volumes of the migrated services, including those that Skep created for their slots later. */
    Set<String> volumeNames() {
        MigrationPlan plan = context.plan();
        Set<String> names = new TreeSet<>();
        plan.objects().getVolumesList().forEach(volume -> names.add(Names.of(volume)));
        for (ServiceSpec spec : plan.objects().getServicesList()) {
            for (SwarmModeNode node : plan.source().nodes()) {
                long slots = Math.max(1, spec.getReplicated().getReplicas());
                for (long slot = 1; slot <= slots && !SlotVolumes.named(spec).isEmpty(); slot++) {
                    SlotVolumes.expand(spec, slot, node).forEach(mount -> names.add(mount.getSource()));
                }
            }
        }
        return names;
    }

    /** Returns the IDs of the records that the host paths of the migrated services can have. */
    Set<String> hostPathIds() {
        MigrationPlan plan = context.plan();
        Set<String> paths = new TreeSet<>();
        migratedVolumes()
                .forEach(
                        volume -> HostPaths.device(volume.getSpec().getDriver()).ifPresent(paths::add));
        for (ServiceSpec spec : plan.objects().getServicesList()) {
            // A path whose name depends on the node has no record, so any node gives the names. Global tasks have slot
            // 0.
            for (long slot = 0; slot <= Math.max(1, spec.getReplicated().getReplicas()); slot++) {
                paths.addAll(
                        SlotVolumes.hostPaths(spec, slot, plan.source().nodes().get(0)));
            }
        }
        return paths.stream().map(HostPaths::id).collect(Collectors.toSet());
    }

    List<String> busyVolumes() {
        return migratedVolumes().stream()
                .filter(volume -> volume.hasLock() || VolumeLocations.isMoving(volume))
                .map(volume -> "volume " + Names.of(volume) + " is being moved, backed up or restored")
                .toList();
    }

    /** Returns {@link MigrationPlan#homes} after the moves that happened in Skep. */
    Map<String, List<String>> currentHomes() {
        Map<String, Volume> volumes = new HashMap<>();
        context.control().volumes().list().forEach(volume -> volumes.put(Names.of(volume), volume));
        Map<String, List<String>> homes = new TreeMap<>();
        for (ServiceSpec spec : context.plan().objects().getServicesList()) {
            List<String> before =
                    context.plan().homes().get(spec.getAnnotations().getName());
            if (before != null) {
                homes.put(
                        spec.getAnnotations().getName(),
                        IntStream.range(0, before.size())
                                .mapToObj(i -> currentHome(spec, i + 1L, before.get(i), volumes))
                                .toList());
            }
        }
        return homes;
    }

    private String currentHome(ServiceSpec spec, long slot, String before, Map<String, Volume> volumes) {
        MigrationPlan plan = context.plan();
        boolean sharesVolumes = spec.getReplicated().getReplicas() > 1
                && SlotVolumes.named(spec).stream()
                        .noneMatch(mount -> mount.getSource().contains(".Task.Slot"));
        if (before.isEmpty() && sharesVolumes) {
            // The data belongs to the other slots.
            return before;
        }
        SwarmModeNode node =
                plan.source().node(before).orElse(plan.source().nodes().get(0));
        List<Volume> withData = SlotVolumes.expand(spec, slot, node).stream()
                .map(mount -> volumes.get(mount.getSource()))
                .filter(volume ->
                        volume != null && !VolumeLocations.current(volume).isEmpty())
                .toList();
        if (withData.isEmpty()) {
            return plan.source().isActive(before) ? before : "";
        }
        List<String> candidates = plan.source().nodes().stream()
                .filter(SwarmModeNode::isActive)
                .map(SwarmModeNode::id)
                .filter(id -> withData.stream()
                        .allMatch(volume -> VolumeLocations.isCurrentOn(
                                volume, plan.skepNodeIds().get(id))))
                .toList();
        if (candidates.isEmpty()) {
            findings.refuse(
                    "no active node of swarm mode has the data of service "
                            + spec.getAnnotations().getName() + " in "
                            + withData.stream().map(Names::of).toList(),
                    "move the data to such a node with \"volume move\"");
            return before;
        }
        return candidates.contains(before) ? before : candidates.get(0);
    }

    /** Returns the changes in Skep that a rollback discards. */
    List<String> lostChanges() {
        List<String> changes = new ArrayList<>();
        Control control = context.control();
        Map<String, Service> services = new HashMap<>();
        control.services()
                .list()
                .forEach(service ->
                        services.put(service.getSpec().getAnnotations().getName(), service));
        for (String name : context.plan().serviceNames()) {
            Service service = services.get(name);
            if (service == null) {
                changes.add("service " + name + " was removed");
            } else if (!service.getMigrated() || service.hasPreviousSpec()) {
                changes.add("service " + name + " was changed");
            }
        }
        Stream.concat(
                        control.secrets().list().stream()
                                .filter(secret -> secret.getContentVersion().getNumber() > 1)
                                .map(secret -> "secret "
                                        + secret.getSpec().getAnnotations().getName()),
                        control.configs().list().stream()
                                .filter(config -> config.getContentVersion().getNumber() > 1)
                                .map(config -> "config "
                                        + config.getSpec().getAnnotations().getName()))
                .filter(context.journal().copies()::contains)
                .forEach(content -> changes.add(content + " was changed"));
        for (Volume volume : migratedVolumes()) {
            if (volume.getSpec().hasBackup()) {
                String schedule = volume.getSpec().getBackup().getSchedule();
                String target = volume.getSpec().getBackup().getTarget();
                changes.add("volume " + Names.of(volume) + " got "
                        + (schedule.isEmpty() ? "backup settings" : "the backup schedule \"" + schedule + "\"")
                        + (target.isEmpty() ? "" : " for target " + target));
            }
        }
        return changes;
    }
}
