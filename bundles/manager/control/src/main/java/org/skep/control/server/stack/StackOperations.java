package org.skep.control.server.stack;

import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.StackRevisionList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.Revisions;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Serves the Control API calls for stacks. */
@Component(service = {StackOperations.class, ControlMethods.class})
public final class StackOperations implements ControlMethods {

    private final ManagerStore store;
    private final NetworkOperations networks;
    private final VolumeOperations volumes;
    private final ServiceWriter serviceWriter;
    private final ServiceExtensions extensions;

    /** Creates operations that call no plug-ins. */
    public StackOperations(
            ManagerStore store,
            NetworkOperations networks,
            VolumeOperations volumes,
            PlacementStrategyRegistry strategies,
            ManagerDriverRegistry drivers) {
        this(store, networks, volumes, strategies, drivers, new ServiceExtensions());
    }

    @Activate
    public StackOperations(
            @Reference ManagerStore store,
            @Reference NetworkOperations networks,
            @Reference VolumeOperations volumes,
            @Reference PlacementStrategyRegistry strategies,
            @Reference ManagerDriverRegistry drivers,
            @Reference ServiceExtensions extensions) {
        this(store, networks, volumes, new ServiceWriter(strategies, drivers, Clock.systemUTC()), extensions);
    }

    public StackOperations(ManagerStore store, NetworkOperations networks, VolumeOperations volumes, ServiceWriter serviceWriter, ServiceExtensions extensions) {
        this.store = store;
        this.extensions = extensions;
        this.networks = networks;
        this.volumes = volumes;
        this.serviceWriter = serviceWriter;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getDeployStackMethod(),
                call -> deploy(
                        new DeployRequest(
                                call.getStack(),
                                call.getSpec(),
                                call.getPrune(),
                                call.getBy(),
                                /* rollbackTo= */ 0,
                                call.getCommit()),
                        call.getDryRun()),
                StackOperations::toChunk);
        api.addList(
                ControlGrpc.getRollbackStackMethod(),
                call -> rollback(call.getStack(), call.getRevision(), call.getBy(), call.getDryRun()),
                StackOperations::toChunk);
        api.addList(ControlGrpc.getRemoveStackMethod(), call -> remove(call.getReference()), StackOperations::toChunk);
        api.addList(
                ControlGrpc.getGetStackHistoryMethod(),
                call -> history(call.getReference()),
                revisions -> StackRevisionList.newBuilder()
                        .addAllRevisions(revisions)
                        .build());
    }

    public static StackChangeList toChunk(List<StackChange> changes) {
        return StackChangeList.newBuilder().addAllChanges(changes).build();
    }

    /**
     * A request to deploy or roll back a stack.
     *
     * @param rollbackTo the number of the revision that is restored; 0 for a normal deploy
     * @param commit the Git commit that the specification comes from, or an empty string
     */
    public record DeployRequest(
            String stack, StackSpec spec, boolean prune, Requester by, long rollbackTo, String commit) {
        public DeployRequest(String stack, StackSpec spec, boolean prune, Requester by, long rollbackTo) {
            this(stack, spec, prune, by, rollbackTo, "");
        }
    }

    public List<StackChange> deploy(DeployRequest request, boolean dryRun) {
        return deploy(request, dryRun, tx -> {});
    }

    private List<StackChange> deploy(DeployRequest request, boolean dryRun, Consumer<Transaction> firstChange) {
        StackValidator.check(request.stack(), request.spec());
        // As with the rollback of a service, a faulty plug-in must not block the return to an earlier revision.
        if (request.rollbackTo() == 0) {
            extensions.validate(store, request.spec().getServicesList(), service -> isPruned(service, request));
        } else {
            extensions.authorize(store, request.spec().getServicesList());
            extensions.checkReservedPorts(
                    store, request.spec().getServicesList(), service -> isPruned(service, request));
        }
        List<Network> stackNetworks = request.spec().getNetworksList().stream()
                .map(StackValidator::withDefaultDriver)
                .map(spec -> StackErrors.withObjectName(spec.getAnnotations().getName(), () -> networks.prepare(spec)))
                .toList();
        List<Volume> stackVolumes = request.spec().getVolumesList().stream()
                .map(spec -> StackErrors.withObjectName(spec.getAnnotations().getName(), () -> volumes.prepare(spec)))
                .toList();
        DeployRequest complete = request.rollbackTo() == 0 ? withTaskPorts(request) : request;
        return DryRunAbort.update(store, dryRun, tx -> {
            firstChange.accept(tx);
            return applyDeploy(tx, complete, stackNetworks, stackVolumes);
        });
    }

    private DeployRequest withTaskPorts(DeployRequest request) {
        StackSpec.Builder spec = request.spec().toBuilder().clearServices();
        request.spec().getServicesList().forEach(service -> spec.addServices(extensions.withTaskPorts(store, service)));
        return new DeployRequest(
                request.stack(), spec.build(), request.prune(), request.by(), request.rollbackTo(), request.commit());
    }

    /** Whether the request removes an existing service that is not among the request's services. */
    private static boolean isPruned(ServiceSpec service, DeployRequest request) {
        Annotations annotations = service.getAnnotations();
        return request.prune()
                && request.stack().equals(annotations.getLabelsMap().get(Stacks.LABEL))
                && !request.spec().getKeptServicesList().contains(annotations.getName());
    }

    private List<StackChange> applyDeploy(
            Transaction tx, DeployRequest request, List<Network> stackNetworks, List<Volume> stackVolumes) {
        StackSpec spec = request.spec();
        ReleaseWriter releases =
                new ReleaseWriter(request.stack(), tx, serviceWriter.clock().instant());
        boolean hadCanaries = releases.hasCanaries();
        StackDeployment deployment = new StackDeployment(request.stack(), tx, serviceWriter, request.by());
        StackPruner pruner = new StackPruner(new StackMembers(request.stack(), tx), tx, deployment::addChange);
        if (request.prune()) {
            Set<String> kept = new HashSet<>(spec.getKeptServicesList());
            spec.getServicesList()
                    .forEach(service -> kept.add(service.getAnnotations().getName()));
            pruner.removeServicesExcept(kept);
        }
        stackNetworks.forEach(deployment::deployNetwork);
        stackVolumes.forEach(deployment::deployVolume);
        spec.getVolumesList().forEach(volume -> deployment.applyVolumeSettings(volume, request.rollbackTo() != 0));
        RollbackExclusions exclusions = RollbackExclusions.of(request, tx);
        spec.getSecretsList().stream()
                .filter(secret -> !exclusions.excludes(secret))
                .forEach(secret -> deployment.deployContent(
                        ContentKind.SECRET, secret.getAnnotations(), secret.getData(), secret.getTemplating()));
        spec.getConfigsList().stream()
                .filter(config -> !exclusions.excludes(config))
                .forEach(config -> deployment.deployContent(
                        ContentKind.CONFIG, config.getAnnotations(), config.getData(), config.getTemplating()));
        // The new revision records all requested services, including those that a rollback leaves unchanged.
        List<ServiceSpec> services = deployment.withCurrentImages(spec.getServicesList());
        deployment.deployServices(
                deployment.withCurrentImages(exclusions.servicesToDeploy(spec, deployment.hasNewContent())),
                /* rollback= */ request.rollbackTo() != 0);
        if (request.prune()) {
            pruner.removeUnused(spec, request.rollbackTo());
        }
        List<StackChange> changes = deployment.changes();
        if (releases.isRollingBack() || changes.stream().anyMatch(change -> change.getAction() != Action.NONE)) {
            StackSpec deployed = spec.toBuilder()
                    .clearKeptServices()
                    .clearServices()
                    .addAllServices(services)
                    .build();
            StackMembers members = new StackMembers(request.stack(), tx);
            boolean coversWholeStack = request.prune()
                    && members.services().stream().map(Names::of).noneMatch(spec.getKeptServicesList()::contains);
            StackSpec revisionSpec = coversWholeStack ? deployed : new StackRevisionBuilder(members).build(deployed);
            StackValidator.checkSize(request.stack(), revisionSpec);
            Revision.Builder revision = Revision.newBuilder()
                    .setStack(revisionSpec)
                    .setBy(request.by())
                    .setRollbackTo(request.rollbackTo());
            releases.begin(revision, request.commit(), changes, hadCanaries);
        } else if (request.rollbackTo() == 0) {
            releases.retry(spec.getRollbackOnFailure());
        }
        return changes;
    }

    /** @param number 0 for the previous revision */
    public List<StackChange> rollback(String stack, long number, Requester by, boolean dryRun) {
        List<Revision> retained = revisions(store.view(), stack);

        Revision target = number == 0
                ? ReleaseWriter.previous(retained)
                        .orElseThrow(() -> SkepException.state(
                                "NO_SUCH_REVISION", "stack " + stack + " has nothing to roll back to", ""))
                : retained.stream()
                        .filter(revision -> revision.getNumber() == number)
                        .findFirst()
                        .orElseThrow(() -> SkepException.user(
                                "NO_SUCH_REVISION",
                                "stack " + stack + " has no revision " + Long.toUnsignedString(number),
                                "specify a revision from "
                                        + retained.get(retained.size() - 1).getNumber() + " to "
                                        + retained.get(0).getNumber()));
        return restore(target, by, dryRun, tx -> {});
    }

    /** @param firstChange runs in the same transaction */
    List<StackChange> restore(Revision target, Requester by, boolean dryRun, Consumer<Transaction> firstChange) {
        // Ignore kept_services, which leaders of an older version stored in the revision.
        StackSpec stored = target.getStack().toBuilder()
                .clearKeptServices()
                .clearRollbackOnFailure()
                .build();
        return deploy(
                new DeployRequest(
                        Revisions.stackOf(target),
                        stored,
                        /* prune= */ true,
                        by,
                        target.getNumber(),
                        target.getRelease().getCommit()),
                dryRun,
                firstChange);
    }

    private static List<Revision> revisions(View view, String stack) {
        List<Revision> retained = Revisions.of(view, Revisions.ofStack(stack));
        if (retained.isEmpty()) {
            throw ControlErrors.notFound("stack", stack);
        }
        return retained;
    }

    public List<StackRevision> history(String stack) {
        List<Revision> newestFirst = revisions(store.view(), stack);
        List<StackRevision> history = new ArrayList<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            Revision revision = newestFirst.get(i);
            StackRevision.Builder row = StackRevision.newBuilder()
                    .setNumber(revision.getNumber())
                    .setCreatedAt(revision.getMeta().getCreatedAt())
                    .setBy(revision.getBy())
                    .setRelease(revision.getRelease())
                    .setRollbackTo(revision.getRollbackTo());
            if (i + 1 < newestFirst.size()) {
                row.addAllChanges(StackSpecDiff.between(newestFirst.get(i + 1).getStack(), revision.getStack()));
            }
            history.add(row.build());
        }
        return history;
    }

    public List<StackChange> remove(String stack) {
        NameValidator.checkNotBlank("stack", stack);
        return store.update(tx -> {
            List<StackChange> changes = new ArrayList<>();
            new StackPruner(new StackMembers(stack, tx), tx, changes::add).removeAll();
            Revisions.forget(tx, Revisions.ofStack(stack));
            return changes;
        });
    }
}
