package org.skep.migration;

import static org.skep.migration.EngineJson.flag;
import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.skep.api.network.NetworkOptions;
import org.skep.api.network.PredefinedNetworks;
import org.skep.docker.json.JsonValue;

/** The checks that need only the state of swarm mode. */
record SwarmModeChecks(SwarmModeState source, Findings findings) {
    private static final Set<String> UPDATING = Set.of("updating", "rollback_started");
    private static final Set<String> UPDATE_PAUSED = Set.of("paused", "rollback_paused");
    private static final Pattern CHANGING_ID = Pattern.compile("\\.(Service|Node)\\.ID");

    void run() {
        source.nodes().forEach(this::checkNode);
        source.services().forEach(this::checkService);
        source.networks().forEach(this::checkNetwork);
        source.pluginServices()
                .forEach(name -> findings.refuse(
                        "service " + name + " runs an engine plug-in",
                        "remove the service, and run \"docker plugin install\" on each host"));
    }

    /** Swarm mode ignores a limit that the kernel cannot enforce, but Skep rejects the task. */
    void checkEngine(SwarmModeNode node, JsonValue info) {
        if (!node.isActive() || info.get("MemoryLimit").map(JsonValue::flag).orElse(true)) {
            return;
        }
        source.migratedServices().stream()
                .filter(service -> service.spec()
                        .at("TaskTemplate.Resources.Limits.MemoryBytes")
                        .isPresent())
                .filter(service -> service.tasks().stream()
                        .anyMatch(task -> task.isActive() && task.nodeId().equals(node.id())))
                .findFirst()
                .ifPresent(service -> findings.refuse(
                        "node " + node.hostname() + " cannot enforce memory limits, such as that of service "
                                + service.name(),
                        "add cgroup_enable=memory to the kernel's options and reboot, or drain the node"));
    }

    private void checkNode(SwarmModeNode node) {
        if (!node.isReady()) {
            findings.refuse(
                    "node " + node.hostname() + " is down in swarm mode, and may still run tasks",
                    "start the node, or remove it with \"docker node rm\"");
        }
        if (node.availability().equals("pause")) {
            findings.warn("node " + node.hostname() + " is paused, so Skep starts no task there");
        }
    }

    private void checkNetwork(JsonValue network) {
        String name = text(network, "Name");
        String driver = text(network, "Driver");
        if (flag(network, "Ingress")) {
            if (labels(network, "Options").containsKey(NetworkOptions.ENCRYPTED)) {
                findings.warn("network " + name + " is encrypted; Skep keeps its own ingress network and its settings");
            }
        } else if (!driver.equals("overlay")
                && !SwarmModeState.isLan(network)
                && !PredefinedNetworks.NAMES.contains(name)) {
            boolean used = source.migratedServices().stream()
                    .anyMatch(service -> service.networkIds().contains(text(network, "Id")));
            if (used) {
                findings.refuse(
                        "network " + name + " has the driver " + driver + ", and only overlay networks are migrated"
                                + ", as well as macvlan and ipvlan networks with --config-from",
                        "detach the services from the network");
            } else {
                findings.warn("network " + name + " has the driver " + driver + ", and is left out");
            }
        }
    }

    private void checkService(SwarmModeService service) {
        String subject = "service " + service.name();
        if (!list(service.spec(), "Networks").isEmpty()) {
            findings.refuse(
                    subject + " lists its networks in the deprecated field Spec.Networks",
                    "remove and add its networks with \"docker service update\"");
        }
        if (SwarmModeService.isParked(service.spec())) {
            findings.warn(subject + " was parked by an earlier migration, and is left out");
        } else if (service.isJob() && service.hasActiveTasks()) {
            findings.refuse("job " + service.name() + " is running", "wait until the job has ended");
        } else if (service.isLeftOut() && !service.hasCompleted()) {
            findings.warn(subject + " has ended without completing, and is left out; a deploy runs it again");
        } else if (!service.isLeftOut()) {
            checkUpdate(service, subject);
            list(service.spec(), "TaskTemplate.ContainerSpec.Mounts")
                    .forEach(mount -> checkMount(service, subject, mount));
        }
    }

    private void checkUpdate(SwarmModeService service, String subject) {
        String update = text(service.json(), "UpdateStatus.State");
        if (UPDATING.contains(update)) {
            findings.refuse(subject + " is being updated", "wait until the update has ended");
        } else if (UPDATE_PAUSED.contains(update)) {
            findings.refuse(
                    subject + " has a paused update, so its tasks may differ from its specification",
                    "complete the update, or run \"docker service rollback\"");
        }
        if (source.expectedTasks(service) < service.replicas()) {
            findings.warn(subject + " runs " + source.expectedTasks(service) + " of " + service.replicas() + " tasks");
        }
    }

    private static boolean hasSlotGaps(SwarmModeService service) {
        List<Long> slots = service.activeSlots();
        return slots.stream().anyMatch(slot -> slot > Math.min(slots.size(), service.replicas()));
    }

    private void checkMount(SwarmModeService service, String subject, JsonValue mount) {
        String name = text(mount, "Source");
        boolean bindsDirectory = text(mount, "Type").equals("bind")
                || labels(mount, "VolumeOptions.DriverConfig.Options")
                        .getOrDefault("o", "")
                        .contains("bind");
        if (name.endsWith("/docker.sock")) {
            findings.warn(subject + " mounts " + name + ", and gets Skep's Docker API there");
        } else if (bindsDirectory
                && !flag(mount, "ReadOnly")
                && service.isReplicated()
                && source.nodes().size() > 1
                && list(service.spec(), "TaskTemplate.Placement.Constraints").isEmpty()) {
            findings.warn(subject + " writes to a directory of its host through " + name
                    + ", and may start on another node because it has no placement constraint");
        }
        if (!text(mount, "Type").equals("volume")) {
            return;
        }
        boolean perSlot = name.contains(".Task.Slot");
        if (name.isEmpty()) {
            findings.warn(subject + " gets a new anonymous volume at " + text(mount, "Target"));
        } else if (CHANGING_ID.matcher(name).find() || (perSlot && !service.isReplicated())) {
            findings.refuse(
                    subject + " names volume " + name + " after an ID that changes in Skep",
                    "use a name without service and node IDs");
        } else if (perSlot && hasSlotGaps(service)) {
            findings.refuse(
                    subject + " uses the slots " + service.activeSlots() + " in volume " + name
                            + ", but Skep numbers slots from 1",
                    "scale the service up until no slot is missing");
        }
    }
}
