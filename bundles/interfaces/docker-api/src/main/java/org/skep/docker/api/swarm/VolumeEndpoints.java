package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_VOLUMES;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.control.Control;
import org.skep.control.Volumes;
import org.skep.control.access.Permission;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.ErrorResponse;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.Tree;
import org.skep.docker.json.VolumeTree;
import org.skep.protocol.Mount;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;

/**
 * Handles {@code /volumes}. Services use swarm volumes, which exist on every node; standalone containers use the
 * volumes of this node's engine. Clients do not distinguish the two, so a volume is created and removed in both places
 * and listed once.
 */
public record VolumeEndpoints(
        Control control, ManagerRoleGuard managerCheck, LocalEngineClient engine, ReadHandlers reads) {

    private static final String VOLUME_IN_USE = "VOLUME_IN_USE";

    /** The name that the engine generates for an anonymous volume. */
    private static final String ANONYMOUS_NAME_PATTERN = "[0-9a-f]{64}";

    /** Before this API version, prune also removed named volumes. */
    private static final int PRUNE_KEEPS_NAMED_VERSION = 42;

    public void register(ApiRouter routes) {
        routes.get("/volumes", reads.encoded(this::list))
                .get("/volumes/{}", this::inspect)
                .add("POST", "/volumes/create", MANAGE_VOLUMES, this::create)
                .add("POST", "/volumes/prune", MANAGE_VOLUMES, this::prune)
                .add("PUT", "/volumes/{}", MANAGE_VOLUMES, call -> {
                    throw SkepException.user(ErrorCodes.NOT_SUPPORTED, "cluster volumes are not supported", "");
                })
                .add("DELETE", "/volumes/{}", MANAGE_VOLUMES, this::remove);
    }

    private byte[] list(ApiCall call) {
        Filters filters = call.filters("dangling", "driver", "label", "name");
        Set<String> namesUsedByServices = filters.get("dangling").isEmpty() ? Set.of() : usedByServices();
        Map<String, Object> volumesByName = new LinkedHashMap<>();
        listEngineVolumes(call.exchange().rawQuery()).stream()
                // Recheck the dangling filter, because the engine reports a volume as dangling even if a service uses
                // it.
                .filter(volume -> !namesUsedByServices.contains(name(volume)) || filters.matchesFlag("dangling", false))
                .forEach(volume -> volumesByName.put(name(volume), volume.value()));
        List<Volume> stored = managerCheck.isManager()
                ? control.volumes().list().stream()
                        .filter(volume -> matches(filters, volume, namesUsedByServices))
                        .toList()
                : List.of();
        return reads.reserveFor(stored, () -> {
            stored.forEach(volume -> volumesByName.putIfAbsent(name(volume), VolumeTree.of(volume)));
            return ApiCall.toJsonLine(new Tree()
                    .put("Volumes", List.copyOf(volumesByName.values()))
                    .put("Warnings", null)
                    .build());
        });
    }

    private static boolean matches(Filters filters, Volume volume, Set<String> namesUsedByServices) {
        return filters.matchesRegex("name", name(volume))
                && filters.matchesAny("driver", VolumeLocations.driver(volume).getName()::equals)
                && filters.matchesFlag("dangling", !namesUsedByServices.contains(name(volume)))
                && filters.matchesLabels(
                        "label", volume.getSpec().getAnnotations().getLabelsMap());
    }

    private Set<String> usedByServices() {
        if (!managerCheck.isManager()) {
            return Set.of();
        }
        return control.services().list().stream()
                .flatMap(service -> service.getSpec().getTask().getContainer().getMountsList().stream())
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .map(Mount::getSource)
                .collect(Collectors.toSet());
    }

    private static String name(Volume volume) {
        return volume.getSpec().getAnnotations().getName();
    }

    private static String name(JsonValue engineVolume) {
        return engineVolume.get("Name").map(JsonValue::text).orElse("");
    }

    private void inspect(ApiCall call) throws IOException {
        Optional<JsonValue> engineVolume = engine.get(call.target().path());
        Optional<Volume> volume = engineVolume.isEmpty() ? find(call.name()) : Optional.empty();
        if (engineVolume.isPresent()) {
            call.respond(engineVolume.get().value());
        } else if (volume.isPresent()) {
            call.respond(VolumeTree.of(volume.get()));
        } else {
            throw SkepException.state(ErrorCodes.NOT_FOUND, "no such volume: " + call.name(), "");
        }
    }

    /** Matches the full name only, because Docker volumes have no IDs. */
    private Optional<Volume> find(String name) {
        return managerCheck.isManager()
                ? control.volumes().list().stream()
                        .filter(volume -> name(volume).equals(name))
                        .findFirst()
                : Optional.empty();
    }

    /**
     * Creates the volume in both the engine and the swarm. If only one of the two supports the driver, the volume is
     * created only there.
     */
    private void create(ApiCall call) throws IOException {
        JsonValue json = call.body();
        VolumeSpec requested = VolumeTree.spec(json);
        Object engineRequest =
                call.principal().has(Permission.HOST_ACCESS) ? json.value() : toAuthorizedRequest(requested);
        Optional<Object> engineVolume = Optional.empty();
        SkepException failure = null;
        try {
            engineVolume = Optional.of(
                    engine.send("POST", "/volumes/create", engineRequest).value());
        } catch (SkepException e) {
            if (LocalEngineClient.isUnavailable(e)) {
                throw e;
            }
            failure = e;
        }
        if (managerCheck.isManager()) {
            try {
                VolumeSpec spec = withGeneratedName(requested, engineVolume);
                Volume volume = control.leader().call(leader -> leader.createVolume(spec));
                call.respond(201, engineVolume.orElseGet(() -> VolumeTree.of(volume)));
                return;
            } catch (SkepException e) {
                // If both fail, report the engine's error, unless this node has no engine.
                if (failure != null && LocalEngineClient.isNoEngineError(failure)) {
                    failure = e;
                }
            }
        }
        if (engineVolume.isEmpty()) {
            throw failure;
        }
        call.respond(201, engineVolume.get());
    }

    /**
     * Checks host access for the volume, and returns an engine request with only the checked fields. The original JSON
     * is not safe to forward, because the engine merges fields whose names differ only in case.
     */
    private Map<String, Object> toAuthorizedRequest(VolumeSpec spec) {
        control.hostAccess().createVolume(spec.getAnnotations().getName(), spec.getDriver());
        return Map.of(
                "Name",
                spec.getAnnotations().getName(),
                "Labels",
                spec.getAnnotations().getLabelsMap(),
                "Driver",
                spec.getDriver().getName(),
                "DriverOpts",
                spec.getDriver().getOptionsMap());
    }

    /** Uses the name that the engine generated if the request has none. */
    private static VolumeSpec withGeneratedName(VolumeSpec spec, Optional<Object> engineVolume) {
        if (!spec.getAnnotations().getName().isEmpty() || engineVolume.isEmpty()) {
            return spec;
        }
        VolumeSpec.Builder builder = spec.toBuilder();
        builder.getAnnotationsBuilder()
                .setName(name(JsonValue.of(engineVolume.get())))
                .putLabels(Volumes.ANONYMOUS, "");
        return builder.build();
    }

    private void remove(ApiCall call) throws IOException, InterruptedException {
        Optional<Volume> volume = find(call.name());
        if (volume.isPresent()) {
            // Check first whether the engine would refuse, because removing the swarm volume cannot be undone.
            if (listEngineVolumes("filters=" + Filters.encode(Map.of("dangling", List.of("false")))).stream()
                            .anyMatch(mounted -> name(mounted).equals(call.name()))
                    && !isUsedOnlyByTasks(call.name())) {
                throw SkepException.state(
                        VOLUME_IN_USE,
                        "volume " + call.name() + " is in use by a container on this node",
                        "remove the container first");
            }
            boolean succeeds =
                    call.flag("force") || engine.get(call.target().path()).isPresent();
            try {
                RemovalRetry.remove(() -> removeOwnData(call.name(), succeeds));
            } catch (SkepException e) {
                throw e.code().equals(ErrorCodes.IN_USE)
                        ? SkepException.state(VOLUME_IN_USE, e.getMessage(), e.hint())
                        : e;
            }
        }
        try {
            engine.send("DELETE", call.target().path() + "?" + call.exchange().rawQuery(), null);
        } catch (SkepException e) {
            // After removing a swarm volume, ignore that the engine lacks the volume or that there is no engine.
            if (volume.isEmpty() || !ErrorResponse.isNotFound(e) && !LocalEngineClient.isNoEngineError(e)) {
                throw e;
            }
        }
        call.respondEmpty(204);
    }

    /**
     * Deletes only this node's data, as Docker clients expect. The volume stays while another node has data.
     *
     * @param succeeds whether to succeed even if only other nodes have data
     */
    private void removeOwnData(String name, boolean succeeds) {
        RemoveVolumeRequest.Builder request =
                RemoveVolumeRequest.newBuilder().setReference(name).setKeepUnlisted(true);
        request.getListedBuilder().addNodeIds(managerCheck.swarm().membership().nodeId());
        VolumeRemoval result = control.leader().call(leader -> leader.removeVolume(request.build()));
        if (!succeeds && result.getKeptOnCount() > 0 && result.getDeletedOnCount() == 0) {
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "volume " + name + " not found on this node: its data is on "
                            + String.join(", ", result.getKeptOnList()),
                    "\"skep volume rm\" deletes the data on all nodes");
        }
    }

    /** The swarm waits for tasks that are stopping, and removes the containers of ended tasks with the volume. */
    private boolean isUsedOnlyByTasks(String volume) {
        return engine.get("/containers/json?all=1&filters=" + Filters.encode(Map.of("volume", List.of(volume))))
                .map(containers -> containers.list(container ->
                        container.get("Labels").map(JsonValue::labels).orElse(Map.of())))
                .filter(labels ->
                        labels.stream().allMatch(ofContainer -> ofContainer.containsKey(ContainerLabels.TASK)))
                .isPresent();
    }

    /** Removes anonymous volumes, and named volumes too with the filter {@code all}. */
    private void prune(ApiCall call) throws IOException {
        Filters filters = call.filters("all", "label", "label!");
        boolean pruneNamed = !filters.get("all").isEmpty() && filters.matchesFlag("all", true);
        // Clients before API 1.42 expect prune to remove named volumes too. Do that only for the engine's volumes, not
        // for swarm volumes.
        boolean pruneNamedInEngine = pruneNamed || call.version().isBefore(PRUNE_KEEPS_NAMED_VERSION);
        PruneFilter pruneFilter = new PruneFilter(filters);
        Set<String> namesUsedByServices = usedByServices();
        List<JsonValue> danglingInEngine =
                listEngineVolumes("filters=" + Filters.encode(Map.of("dangling", List.of("true"))));
        Set<Object> removed = new LinkedHashSet<>();
        // The engine's volume holds the data of a swarm volume, so it must stay as long as the swarm volume does.
        Set<String> keptWithData = new LinkedHashSet<>();
        if (managerCheck.isManager()) {
            for (Volume volume : control.volumes().list()) {
                Map<String, String> labels = volume.getSpec().getAnnotations().getLabelsMap();
                if ((pruneNamed || labels.containsKey(Volumes.ANONYMOUS))
                        && pruneFilter.test(
                                labels, Times.instant(volume.getMeta().getCreatedAt()))
                        && RemovalRetry.removeUnused(() -> removeOwnData(name(volume), /* succeeds= */ false))) {
                    removed.add(name(volume));
                } else if (volume.getLocationsCount() > 0) {
                    keptWithData.add(name(volume));
                }
            }
        }
        // Remove volumes individually: an engine that is older than the client would also prune named volumes.
        for (JsonValue volume : danglingInEngine) {
            String name = name(volume);
            Map<String, String> labels =
                    volume.get("Labels").map(JsonValue::labels).orElse(Map.of());
            if (!namesUsedByServices.contains(name)
                    && !keptWithData.contains(name)
                    // A worker cannot list the swarm's volumes.
                    && !(managerCheck.isWorker() && labels.containsKey(RuntimeVolumes.OWNER_LABEL))
                    && (pruneNamedInEngine
                            || labels.containsKey(Volumes.ANONYMOUS)
                            || name.matches(ANONYMOUS_NAME_PATTERN))
                    && pruneFilter.test(labels, Instant.EPOCH)
                    && RemovalRetry.removeUnused(() -> engine.send("DELETE", "/volumes/" + name, null))) {
                removed.add(name);
            }
        }
        call.respond(new Tree()
                .put("VolumesDeleted", List.copyOf(removed))
                .put("SpaceReclaimed", 0)
                .build());
    }

    private List<JsonValue> listEngineVolumes(String query) {
        return engine.get("/volumes?" + query)
                .flatMap(response -> response.get("Volumes"))
                .map(volumes -> volumes.list(volume -> volume))
                .orElse(List.of());
    }
}
