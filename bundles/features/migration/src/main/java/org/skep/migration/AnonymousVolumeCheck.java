package org.skep.migration;

import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.docker.json.JsonValue;

/**
 * Refuses a step that loses the anonymous volume of a task. The check reads the containers, because the specification
 * of a service does not show the volumes that its image declares.
 *
 * @param discard whether the user accepts the loss, which is then only a warning
 */
record AnonymousVolumeCheck(SwarmModeState source, boolean discard, Findings findings) {
    static final String FLAG = "--discard-anonymous-volumes";

    private static final Pattern GENERATED_NAME = Pattern.compile("[0-9a-f]{64}");

    void checkCutOver(NodeEngines engines) {
        check(
                engines.containers().stream().filter(NodeEngines.EngineContainer::isSwarmModeTask),
                "the task in Skep starts without its data",
                "copy the data to a named volume, and mount that volume with \"docker service update --mount-add\"");
    }

    void checkRollback(NodeEngines engines, List<String> services) {
        check(
                engines.containers().stream()
                        .filter(container -> container.isSkepTask() && services.contains(container.service())),
                "the rollback deletes the volume",
                "copy the data out of the volume first");
    }

    /** An engine that leaves swarm mode removes the containers of its stopped tasks, with their anonymous volumes. */
    void checkFinish(NodeEngines engines) {
        List<NodeEngines.EngineContainer> containers;
        try {
            containers = engines.allContainers();
        } catch (SkepException e) {
            findings.warn("--finish deletes the anonymous volumes of swarm mode's stopped tasks, which cannot be"
                    + " listed: " + e.getMessage());
            return;
        }
        check(
                containers.stream().filter(NodeEngines.EngineContainer::isSwarmModeTask),
                "--finish deletes the volume with its stopped task",
                "copy the data out of the volume first");
    }

    private void check(Stream<NodeEngines.EngineContainer> containers, String consequence, String advice) {
        containers.forEach(container -> list(container.json(), "Mounts").stream()
                .filter(mount -> isAnonymous(mount, container.service()))
                .map(mount -> "service " + container.service() + " has the anonymous volume " + text(mount, "Name")
                        + " at " + text(mount, "Destination") + " on node " + container.hostname() + "; " + consequence)
                .forEach(problem -> report(problem, advice)));
    }

    private void report(String problem, String advice) {
        if (discard) {
            findings.warn(problem);
        } else {
            findings.refuse(problem, advice + "; " + FLAG + " accepts the loss");
        }
    }

    /** A service keeps a volume with a generated name if the service mounts the volume by that name. */
    private boolean isAnonymous(JsonValue mount, String service) {
        String name = text(mount, "Name");
        return text(mount, "Type").equals("volume")
                && GENERATED_NAME.matcher(name).matches()
                && source.services().stream()
                        .filter(candidate -> candidate.name().equals(service))
                        .flatMap(found -> list(found.spec(), "TaskTemplate.ContainerSpec.Mounts").stream())
                        .noneMatch(declared -> text(declared, "Source").equals(name));
    }
}
