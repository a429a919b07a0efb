package org.skep.control.server.volume;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Volumes;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.RandomNames;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Ids;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.FindVolumeCopiesRequest;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.control.VolumeList;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.rpc.ProposedId;
import org.skep.rules.Dependents;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Serves the Control API calls for volumes. This node's drivers are used only to validate options. */
@Component(service = {VolumeOperations.class, ControlMethods.class})
public final class VolumeOperations implements ControlMethods {

    private final ManagerStore store;
    private final ManagerDriverRegistry drivers;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<SwarmBackupSchedules> schedules = new CopyOnWriteArrayList<>();

    @Activate
    public VolumeOperations(@Reference ManagerStore store, @Reference ManagerDriverRegistry drivers) {
        this.store = store;
        this.drivers = drivers;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListVolumesMethod(),
                call -> list(),
                part -> VolumeList.newBuilder().addAllVolumes(part).build());
        api.addList(
                ControlGrpc.getFindVolumeCopiesMethod(),
                this::findCopies,
                part -> VolumeList.newBuilder().addAllVolumes(part).build());
        api.addUnary(ControlGrpc.getGetVolumeMethod(), call -> get(call.getReference()));
        api.addCreate(ControlGrpc.getCreateVolumeMethod(), this::create);
        api.addUnary(ControlGrpc.getRemoveVolumeMethod(), this::remove);
        api.addUnary(ControlGrpc.getUpdateVolumeMethod(), this::update);
    }

    /** Includes the records of host paths, which the client leaves out of its list of volumes. */
    public List<Volume> list() {
        View view = store.view();
        boolean admin = CallAuthorization.isAdmin(view);
        return view.volumes().all().stream()
                .map(volume -> visible(volume, admin))
                .sorted(Comparator.comparing(Names::of))
                .toList();
    }

    public Volume get(String reference) {
        View view = store.view();
        return visible(ReferenceResolver.volume(view, reference), CallAuthorization.isAdmin(view));
    }

    /** The output of a backup's command may have data that the user cannot read. */
    private static Volume visible(Volume volume, boolean admin) {
        if (admin || volume.getBackup().getRunsList().stream().noneMatch(VolumeBackupRun::hasProblem)) {
            return volume;
        }
        Volume.Builder visible = volume.toBuilder();
        visible.getBackupBuilder().getRunsBuilderList().stream()
                .filter(VolumeBackupRun.Builder::hasProblem)
                .forEach(run -> run.getProblemBuilder().clearOutput());
        return visible.build();
    }

    /** Returns the volumes with the copies that exist now. Nodes that do not answer keep their recorded copies. */
    public List<Volume> findCopies(FindVolumeCopiesRequest request) {
        View view = store.view();
        List<Volume> volumes = request.getVolumeIdsList().stream()
                .flatMap(id -> view.volumes().get(id).stream())
                .filter(volume -> !request.getOnlyUnused() || isUnused(view, volume))
                .toList();
        List<Node> nodes =
                view.nodes().all().stream().filter(VolumeNodes::isReady).toList();
        VolumeQuery.Builder query = VolumeQuery.newBuilder()
                .addAllNames(volumes.stream()
                        .filter(VolumeLocations::isTracked)
                        .map(Names::of)
                        .toList());
        // Measuring a large volume may time out, so the first query only finds the copies.
        for (boolean measure : List.of(false, true)) {
            Map<String, VolumeReport> reports = VolumeNodes.queryAll(
                    store.broker(), nodes, query.setMeasure(measure).build());
            volumes = volumes.stream()
                    .map(volume -> new FoundCopies(view, Names.of(volume), reports).describe(volume))
                    .toList();
        }
        return volumes;
    }

    private static boolean isUnused(View view, Volume volume) {
        try {
            checkUnused(view, volume);
            return true;
        } catch (SkepException e) {
            return e.code().equals(ErrorCodes.IN_USE_BRIEFLY);
        }
    }

    public Volume create(VolumeSpec spec) {
        Volume volume = prepare(spec).toBuilder().setId(ProposedId.orRandom()).build();
        Volume stored = store.update(tx -> {
            Volume added = add(tx, volume);
            requireRestorable(added, spec);
            if (added.getImplicit()) {
                SourceRecords.store(tx, added.toBuilder().clearImplicit().build());
            }
            return added;
        });
        return store.localView().volumes().get(stored.getId()).orElse(stored);
    }

    /** Checks the backups of a volume if the request sets the policy {@code restore}. */
    public void requireRestorable(Volume volume, VolumeSpec requested) {
        if (requested.getRelocate() == RelocatePolicy.RESTORE) {
            RelocateSettings.requireRestorable(volume, new BackupSchedules(store.localView(), schedules));
        }
    }

    /** Validates a specification outside a transaction, and returns the volume to store. */
    public Volume prepare(VolumeSpec spec) {
        VolumeSpec defaulted = withDefaults(spec);
        store.requireLeader(); // A follower must report NO_LEADER before any validation error.
        validate(defaulted);
        // The nodes are searched for data once a service mounts the volume.
        return Volume.newBuilder()
                .setId(Ids.random())
                .setSpec(defaulted)
                .setSearched(true)
                .build();
    }

    /**
     * Stores the volume, unless a volume with the same name, driver and options already exists. An existing volume only takes over a specified relocation policy.
     *
     * @return the new or existing volume
     */
    public static Volume add(Transaction tx, Volume volume) {
        return tx.volumes()
                .named(Names.of(volume))
                .map(existing -> applyPolicy(tx, requireSame(existing, volume.getSpec()), volume.getSpec()))
                .orElseGet(() -> {
                    Volume created = RelocateSettings.apply(withDefaultPolicy(volume), volume.getSpec());
                    tx.create(created);
                    return created;
                });
    }

    private static Volume applyPolicy(Transaction tx, Volume volume, VolumeSpec requested) {
        Volume changed = RelocateSettings.apply(volume, requested);
        if (!changed.equals(volume)) {
            tx.update(changed);
        }
        return changed;
    }

    private static Volume withDefaultPolicy(Volume volume) {
        return VolumeLocations.isTracked(volume)
                        && volume.getSpec().getRelocate() == RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED
                ? volume.toBuilder()
                        .setSpec(volume.getSpec().toBuilder().setRelocate(RelocatePolicy.COPY))
                        .build()
                : volume;
    }

    public Volume update(UpdateVolumeRequest request) {
        return new VolumeUpdater(store, schedules).update(request);
    }

    /**
     * Deletes the data on the nodes before the volume object, so that an interrupted removal can be repeated.
     */
    public VolumeRemoval remove(RemoveVolumeRequest request) {
        View view = store.view();
        Volume volume =
                findLeftovers(view, request).orElseGet(() -> ReferenceResolver.volume(view, request.getReference()));
        store.requireLeader();
        VolumeLease.requireIdle(volume);
        checkUnused(view, volume);
        VolumeRemoval result = new VolumeDataRemover(volume, view).delete(store.broker(), request);
        store.update(tx -> {
            tx.volumes().get(volume.getId()).ifPresent(VolumeLease::requireIdle);
            checkUnused(tx, volume);
            tx.volumes().get(volume.getId()).ifPresent(present -> {
                if (result.getKeptOnCount() == 0) {
                    tx.delete(Kind.VOLUME, present.getId());
                } else if (result.getLeftCount() == 0) {
                    forgetCopies(tx, present, request.getListed().getNodeIdsList());
                }
            });
            return null;
        });
        return result;
    }

    /** Returns a volume that is not stored, for the data that a node has kept because it missed a removal. */
    private Optional<Volume> findLeftovers(View view, RemoveVolumeRequest request) {
        String name = request.getReference();
        if (!request.getLeftovers()
                || !NameValidator.isVolume(name)
                || view.volumes().get(name).or(() -> view.volumes().named(name)).isPresent()) {
            return Optional.empty();
        }
        Volume.Builder volume = Volume.newBuilder().setId(name);
        volume.getSpecBuilder().getAnnotationsBuilder().setName(name);
        volume.getSpecBuilder().getDriverBuilder().setName(VolumeLocations.LOCAL_DRIVER);
        return Optional.of(volume.build()).filter(any -> new VolumeDataRemover(any, view).hasOwnData(store.broker()));
    }

    /** Keeps the record of the last current copy, so that no task starts on outdated data without a command. */
    private static void forgetCopies(Transaction tx, Volume volume, List<String> nodeIds) {
        Volume rest = volume.toBuilder()
                .clearLocations()
                .addAllLocations(volume.getLocationsList().stream()
                        .filter(copy -> !nodeIds.contains(copy.getNodeId()))
                        .toList())
                .build();
        if (!VolumeLocations.inState(rest, VolumeLocation.State.CURRENT).isEmpty()) {
            tx.update(rest);
        }
    }

    /**
     * Creates the missing volumes that a service mounts, so that every volume with data is listed. Skips names with
     * templates, whose volumes the scheduler creates. A mount whose name differs from an existing volume's name only in
     * case is a name conflict.
     *
     * @param before the service's previous specification; its mounts are exempt from the name conflict check
     */
    public static void createMounted(ServiceSpec before, ServiceSpec service, Transaction tx) {
        for (Mount mount : service.getTask().getContainer().getMountsList()) {
            if (mount.getType() != Mount.Type.VOLUME
                    || mount.getSource().isEmpty()
                    || mount.getSource().contains("{{")) {
                continue;
            }
            Optional<Volume> present = tx.volumes().named(mount.getSource());
            if (present.isEmpty()) {
                tx.create(withDefaultPolicy(volumeOf(mount)));
            } else if (!Names.of(present.get()).equals(mount.getSource())
                    && !mounts(before.getTask(), mount.getSource())) {
                throw ControlErrors.nameConflict("volume", Names.of(present.get()));
            } else if (!mounts(before.getTask(), mount.getSource())
                    && present.get().getSearched()
                    && VolumeLocations.isTracked(present.get())
                    && VolumeLocations.current(present.get()).isEmpty()) {
                tx.update(present.get().toBuilder().setSearched(false).build());
            }
        }
    }

    private static Volume volumeOf(Mount mount) {
        return Volume.newBuilder()
                .setId(Ids.random())
                .setImplicit(true)
                .setSpec(withDefaults(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName(mount.getSource())
                                .putAllLabels(mount.getVolumeOptions().getLabelsMap()))
                        .setDriver(mount.getVolumeOptions().getDriverConfig())
                        .build()))
                .build();
    }

    private static VolumeSpec withDefaults(VolumeSpec spec) {
        VolumeSpec.Builder builder = spec.toBuilder();
        if (spec.getAnnotations().getName().isEmpty()) {
            builder.getAnnotationsBuilder().setName(RandomNames.hex()).putLabels(Volumes.ANONYMOUS, "");
        }
        if (spec.getDriver().getName().isEmpty()) {
            builder.getDriverBuilder().setName(VolumeLocations.LOCAL_DRIVER);
        }

        return builder.build();
    }

    private void validate(VolumeSpec spec) {
        SpecLimits.checkSize("volume", spec);
        NameValidator.checkVolume(spec.getAnnotations().getName());
        SpecLimits.checkLabels("volume", spec.getAnnotations().getLabelsMap());
        if (!spec.getGroup().isEmpty()
                || spec.hasAccessMode()
                || spec.getSecretsCount() > 0
                || spec.hasAccessibilityRequirements()
                || spec.hasCapacityRange()
                || spec.getAvailability() != VolumeSpec.VolumeAvailability.ACTIVE) {
            throw ControlErrors.notSupported("a cluster volume", "a name, a driver, options and labels");
        }
        Driver driver = spec.getDriver();
        if (spec.getRelocate() != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED && !VolumeLocations.isTracked(driver)) {
            throw SkepException.user(
                    "INVALID_VOLUME", "relocate applies only to the driver local without options", "omit relocate");
        }
        if (drivers.hasVolumeDriver(driver.getName()) || !isReportedByNode(driver.getName())) {
            drivers.volume(driver.getName()).validate(driver.getOptionsMap());
        }
    }

    /** A plug-in of an engine validates its options when a task first uses the volume. */
    private boolean isReportedByNode(String driver) {
        return store.localView().nodes().all().stream()
                .flatMap(node -> node.getDescription().getEngine().getPluginsList().stream())
                .anyMatch(plugin ->
                        plugin.getType().equals("Volume") && plugin.getName().equals(driver));
    }

    private static Volume requireSame(Volume existing, VolumeSpec requested) {
        Driver driver = existing.getSpec().getDriver();
        if (!Names.of(existing).equals(requested.getAnnotations().getName())) {
            throw ControlErrors.nameConflict(
                    "volume", requested.getAnnotations().getName());
        }
        if (!driver.equals(requested.getDriver())) {
            String difference = driver.getName().equals(requested.getDriver().getName())
                    ? "other options"
                    : "the driver " + driver.getName();
            throw SkepException.state(
                    ErrorCodes.NAME_CONFLICT,
                    "volume " + Names.of(existing) + " already exists with " + difference
                            + ": name conflicts with an existing object",
                    "choose another name");
        }
        return existing;
    }

    private static void checkUnused(View view, Volume volume) {
        String name = Names.of(volume);
        List<Service> candidates = new VolumeUse(view).candidates(volume);
        List<String> services = candidates.stream()
                .filter(service -> new VolumeUse(view).isMountedBy(service, volume))
                .map(Names::of)
                .sorted()
                .toList();
        InUseCheck.check("volume", name, services, taskNames(view, volume, task -> !InUseCheck.isStopping(task)));
        InUseCheck.checkRollbackTargets("volume", name, view, candidates, spec -> mounts(spec.getTask(), name));
        InUseCheck.checkStoppingTasks("volume", name, taskNames(view, volume, InUseCheck::isStopping));
    }

    private static List<String> taskNames(View view, Volume volume, Predicate<Task> filter) {
        return new Dependents(view)
                .tasks(Dependents.Target.of(volume)).stream()
                        .filter(Dependents::mayRun)
                        .filter(task -> new VolumeUse(view).uses(task, volume))
                        .filter(filter)
                        .map(TaskNames::full)
                        .sorted()
                        .toList();
    }

    private static boolean mounts(TaskSpec task, String name) {
        return task.getContainer().getMountsList().stream()
                .anyMatch(mount -> mount.getType() == Mount.Type.VOLUME
                        && mount.getSource().equals(name));
    }
}
