package org.skep.stacks;

import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.DryRunAbort;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.PluginSecrets;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.StackRevisionList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.DataGuard;
import org.skep.rules.placement.DataGuard.Consent;
import org.skep.rules.volume.SecondWriters;
import org.skep.rules.warning.ServiceWarnings;
import org.skep.stacks.ReleaseUndo.LaterUpdates;
import org.skep.stacks.StackDeployment.Mode;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.HeapCost;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Serves the Control API calls for stacks. */
@Component(service = {StackOperations.class, ControlMethods.class})
public final class StackOperations implements ControlMethods {

    private static final int MAX_ATTEMPTS = 5;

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

    public StackOperations(
            ManagerStore store,
            NetworkOperations networks,
            VolumeOperations volumes,
            ServiceWriter serviceWriter,
            ServiceExtensions extensions) {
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
                                call.getStack(), call.getSpec(), call.getPrune(), call.getBy(), call.getCommit()),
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

    /** @param commit the Git commit that the specification comes from, or an empty string */
    public record DeployRequest(String stack, StackSpec spec, boolean prune, Requester by, String commit) {
        public DeployRequest(String stack, StackSpec spec, boolean prune, Requester by) {
            this(stack, spec, prune, by, "");
        }
    }

    public List<StackChange> deploy(DeployRequest request, boolean dryRun) {
        List<String> refusals = new ArrayList<>();
        List<StackChange> changes = write(
                        request,
                        dryRun,
                        dryRun ? error -> refusals.add(describeRefusal(error)) : Consent.REFUSE,
                        written -> written.checkState(
                                /* rollback= */ false,
                                /* automatic= */ false,
                                serviceWriter.clock().instant()))
                .changes();
        // Plug-ins cannot be called inside the transaction.
        return withWarnings(
                changes,
                Stream.concat(
                        refusals.stream(),
                        request.spec().getServicesList().stream()
                                .flatMap(service -> extensions.warnings(service).stream())));
    }

    /** A preview shows its changes together with the reason for which they would be refused. */
    private static String describeRefusal(SkepException error) {
        return "the change will be refused: " + error.line();
    }

    private static Consent consent(StackSpec files, DataGuard.Change change, Consumer<SkepException> onRefusal) {
        Set<String> declared = new HashSet<>(files.getOtherDeclaredServicesList());
        files.getServicesList()
                .forEach(service -> declared.add(service.getAnnotations().getName()));
        return new Consent(
                change,
                (one, other) -> declared.contains(one) && declared.contains(other),
                files.getStartEmpty(),
                onRefusal);
    }

    private static List<StackChange> withWarnings(List<StackChange> changes, Stream<String> warnings) {
        return Stream.concat(
                        changes.stream(),
                        warnings.distinct()
                                .map(text -> StackChange.newBuilder()
                                        .setWarning(text)
                                        .build()))
                .toList();
    }

    /** @param check runs at the end of the transaction */
    private ReplacedServices write(
            DeployRequest request,
            boolean dryRun,
            Consumer<SkepException> onRefusal,
            UnaryOperator<ReplacedServices> check) {
        String stack = request.stack();
        StackSpec spec = request.spec();
        StackValidator.check(stack, spec);
        Predicate<Key> dropped = request.prune() ? droppedBy(stack, spec) : key -> false;
        extensions.validate(store, spec.getServicesList(), isRemoved(stack, dropped), StackObjects.secretData(spec));
        extensions.secrets().checkContent(store.localView(), spec.getServicesList(), StackObjects.secretData(spec));
        if (!dryRun && removesServices(stack, spec, dropped)) {
            write(request, true, onRefusal, UnaryOperator.identity()).checkNodes(store);
        }
        Predicate<Key> pruned = unlessPluginsUse(stack, spec, dropped);
        Consumer<StackDeployment> prepared = prepare(spec, /* rollback= */ false);
        List<ServiceSpec> withPorts = spec.getServicesList().stream()
                .map(service -> extensions.withTaskPorts(store, service))
                .toList();

        return DryRunAbort.update(store, dryRun, consent(spec, DataGuard.Change.DEPLOY, onRefusal), tx -> {
            ReleaseWriter release =
                    new ReleaseWriter(stack, tx, serviceWriter.clock().instant());
            StackSpec deployed = spec.toBuilder()
                    .clearKeptServices()
                    .clearKeepFailedTasks()
                    .clearStartEmpty()
                    .clearOtherDeclaredServices()
                    .clearServices()
                    .addAllServices(withPorts.stream()
                            .map(service -> StackImagePinning.keepResolvedImage(tx, service))
                            .toList())
                    .build();
            List<Service> before = new StackMembers(stack, tx).services();
            tx.capacity()
                    .checkRoomForServices(deployed.getServicesList().stream()
                                    .mapToLong(service -> HeapCost.of(Service.newBuilder()
                                            .setSpec(service)
                                            .build()))
                                    .sum()
                            - before.stream().mapToLong(HeapCost::of).sum());
            List<StackChange> changes = new StackDeployment(stack, tx, serviceWriter, request.by())
                    .keepingRotations()
                    .apply(
                            prepared,
                            deployed,
                            pruned,
                            spec.getKeepFailedTasks() ? Mode.DEPLOY_WITHOUT_RETRY : Mode.DEPLOY);

            StackMembers members = new StackMembers(stack, tx);
            boolean coversWholeStack = request.prune()
                    && members.services().stream().map(Names::of).noneMatch(spec.getKeptServicesList()::contains);
            StackSpec files = coversWholeStack ? deployed : new StackRevisionBuilder(members).build(deployed);
            StackValidator.checkSize(stack, files);
            release.deploy(revision(files, request.by(), request.commit()), changes);
            Stream<String> warnings = changes.stream()
                    .filter(StackChange::hasAfter)
                    .flatMap(change -> tx.services().get(change.getId()).stream())
                    .flatMap(new ServiceWarnings(tx)::of);
            return check.apply(new ReplacedServices(stack, before, tx, withWarnings(changes, warnings)));
        });
    }

    /** A service with a new mode is removed and created again. */
    private boolean removesServices(String stack, StackSpec written, Predicate<Key> removed) {
        return new StackMembers(stack, store.localView())
                .services().stream()
                        .anyMatch(old -> removed.test(Key.service(Names.of(old)))
                                || written.getServicesList().stream()
                                        .anyMatch(spec ->
                                                spec.getAnnotations().getName().equals(Names.of(old))
                                                        && spec.getModeCase()
                                                                != old.getSpec().getModeCase()));
    }

    /** Selects the objects that the files lack. A secret or config that no deploy created may have no other copy. */
    private Predicate<Key> droppedBy(String stack, StackSpec spec) {
        store.requireLeader();
        Set<Key> kept = new HashSet<>(StackObjects.of(spec).keySet());
        spec.getKeptServicesList().forEach(name -> kept.add(Key.service(name)));
        Set<Key> deployed = Revisions.of(store.localView(), Revisions.ofStack(stack)).stream()
                .flatMap(revision -> StackObjects.of(revision.getStack()).keySet().stream())
                .collect(Collectors.toSet());
        return key -> !kept.contains(key) && (!key.isContent() || deployed.contains(key));
    }

    private static Predicate<ServiceSpec> isRemoved(String stack, Predicate<Key> removed) {
        return service -> stack.equals(Stacks.nameOf(service.getAnnotations()))
                && removed.test(Key.service(service.getAnnotations().getName()));
    }

    /** Keeps all secrets if a plug-in does not respond. */
    private Predicate<Key> unlessPluginsUse(String stack, StackSpec written, Predicate<Key> removed) {
        View view = store.localView();
        Set<String> unused = secretNames(view, stack)
                .filter(name -> removed.test(new Key("secret", name)))
                .collect(Collectors.toCollection(HashSet::new));
        if (!unused.isEmpty()) {
            PluginSecrets.unlessFaulty(() -> extensions
                            .secrets()
                            .users(
                                    view,
                                    Set.copyOf(unused),
                                    // Plug-ins cannot find the services whose previous specification uses a secret.
                                    found -> Stream.concat(
                                            StackPruner.keptSpecs(
                                                    view, view.services().all()),
                                            written.getServicesList().stream())))
                    .ifPresentOrElse(users -> unused.removeAll(users.keySet()), unused::clear);
        }
        return key -> key.noun().equals("secret") ? unused.contains(key.name()) : removed.test(key);
    }

    private static Stream<String> secretNames(View view, String stack) {
        return new StackMembers(stack, view)
                .contents(ContentKind.SECRET).stream().map(StoredContent::name);
    }

    /** Lets the drivers check the networks and volumes, which cannot happen inside a transaction. */
    private Consumer<StackDeployment> prepare(StackSpec stack, boolean rollback) {
        List<Network> stackNetworks = stack.getNetworksList().stream()
                .map(StackValidator::withDefaultDriver)
                .map(spec -> StackErrors.withObjectName(spec.getAnnotations().getName(), () -> networks.prepare(spec)))
                .toList();
        List<Volume> stackVolumes = stack.getVolumesList().stream()
                .map(spec -> StackErrors.withObjectName(spec.getAnnotations().getName(), () -> volumes.prepare(spec)))
                .toList();
        return deployment -> {
            stackNetworks.forEach(deployment::deployNetwork);
            stackVolumes.forEach(deployment::deployVolume);
            stack.getVolumesList()
                    .forEach(declared -> deployment
                            .applyVolumeSettings(declared, rollback)
                            // A removed schedule must not fail a rollback.
                            .filter(any -> !rollback)
                            .ifPresent(volume -> volumes.requireRestorable(volume, declared)));
        };
    }

    /** @param number 0 for the previous revision */
    public List<StackChange> rollback(String stack, long number, Requester by, boolean dryRun) {
        LaterUpdates later = LaterUpdates.UNDO;
        if (!dryRun) {
            RollbackPlan plan = RollbackPlan.of(store.unfilteredView(), stack, number, later);
            if (removesServices(stack, plan.written(), plan.removed()::contains)) {
                rollback(stack, number, later, by, true, tx -> {}).checkNodes(store);
            }
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return rollback(stack, number, later, by, dryRun, tx -> {}).changes();
            } catch (SkepException e) {
                if (!e.code().equals(ErrorCodes.OUT_OF_SEQUENCE) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** @param firstChange runs in the same transaction */
    ReplacedServices rollback(
            String stack,
            long number,
            LaterUpdates later,
            Requester by,
            boolean dryRun,
            Consumer<Transaction> firstChange) {
        RollbackPlan plan = RollbackPlan.of(store.unfilteredView(), stack, number, later);
        PluginSecrets.Restorable restorable =
                extensions.secrets().withoutUnusableContent(store.localView(), plan.written());
        StackSpec spec = restorable.stack();
        StackValidator.check(stack, spec);
        extensions.validateRollback(
                store,
                spec.getServicesList(),
                isRemoved(stack, plan.removed()::contains),
                StackObjects.secretData(spec));
        Predicate<Key> removed = unlessPluginsUse(stack, spec, plan.removed()::contains);
        Consumer<StackDeployment> prepared = prepare(spec, /* rollback= */ true);

        return DryRunAbort.update(
                store, dryRun, consent(plan.files(), DataGuard.Change.EARLIER_STATE, Consent.REFUSE), tx -> {
                    if (!plan.equals(RollbackPlan.of(tx, stack, number, later))) {
                        throw ControlErrors.outOfSequence("stack", stack);
                    }
                    firstChange.accept(tx);
                    ReleaseWriter release =
                            new ReleaseWriter(stack, tx, serviceWriter.clock().instant());
                    List<Service> before = new StackMembers(stack, tx).services();
                    List<StackChange> changes = new StackDeployment(stack, tx, serviceWriter, by, plan.completedJobs())
                            .keepingRotations()
                            .apply(prepared, spec, removed, Mode.ROLLBACK);
                    release.rollBack(revision(plan.files(), by, plan.commit()).setRollbackTo(plan.revision()), changes);
                    List<StackChange> all = Stream.of(changes, plan.notes(), restorable.warnings())
                            .flatMap(List::stream)
                            .toList();
                    return new ReplacedServices(stack, before, tx, all)
                            .checkState(
                                    /* rollback= */ true,
                                    by.equals(Revisions.SWARM),
                                    serviceWriter.clock().instant());
                });
    }

    /**
     * Returns a stack, or the objects of the whole swarm, to the state that was serving in a backup.
     *
     * @param lastChange runs in the same transaction, and returns its changes
     */
    public List<StackChange> restore(
            StackMembers saved, Requester by, boolean dryRun, Function<Transaction, List<StackChange>> lastChange) {
        StackRestoreWriter writer = new StackRestoreWriter(saved);
        PluginSecrets.Restorable restorable =
                extensions.secrets().withoutUnusableContent(store.localView(), writer.objects());
        StackSpec spec = restorable.stack();
        if (!saved.stack().equals(StackMembers.ANY_STACK)) {
            extensions.validate(
                    store,
                    spec.getServicesList(),
                    isRemoved(saved.stack(), all -> true),
                    StackObjects.secretData(spec));
            if (!dryRun) {
                ReplacedServices.checkRestore(store, saved.stack(), () -> restore(saved, by, true, lastChange));
            }
        }
        Consumer<StackDeployment> prepared = prepare(spec, /* rollback= */ true);
        return DryRunAbort.update(
                store,
                dryRun,
                Consent.ofExisting((one, other) -> ranTogether(saved.view(), one, other)),
                tx -> Stream.of(
                                writer.write(tx, spec, prepared, serviceWriter, by),
                                lastChange.apply(tx),
                                restorable.warnings(),
                                writer.warnings())
                        .flatMap(List::stream)
                        .toList());
    }

    private static boolean ranTogether(View backup, String one, String other) {
        return backup.services()
                .named(one)
                .flatMap(
                        first -> backup.services().named(other).filter(second -> !SecondWriters.exclude(first, second)))
                .isPresent();
    }

    static Revision.Builder revision(StackSpec files, Requester by, String commit) {
        return Revision.newBuilder()
                .setStack(files)
                .setBy(by)
                .setRelease(StackRelease.newBuilder().setCommit(commit));
    }

    public List<StackRevision> history(String stack) {
        return ReleaseHistory.of(store.view(), stack).rows();
    }

    public List<StackChange> remove(String stack) {
        NameValidator.checkNotBlank("stack", stack);
        store.requireLeader();
        View view = store.unfilteredView();
        extensions
                .secrets()
                .checkUnused(
                        view,
                        secretNames(view, stack).toList(),
                        services -> SpecsInUse.required(view, services)
                                .filter(isRemoved(stack, all -> true).negate()));
        return store.update(tx -> {
            List<StackChange> changes = new ArrayList<>();
            Revisions.forget(tx, Revisions.ofStack(stack));
            new StackPruner(new StackMembers(stack, tx), tx, changes::add).removeAll();
            return changes;
        });
    }
}
