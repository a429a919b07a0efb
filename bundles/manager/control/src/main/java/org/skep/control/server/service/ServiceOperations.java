package org.skep.control.server.service;

import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Services;
import org.skep.control.Stacks;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.DryRunAbort;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.RandomNames;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.JsonLayout;
import org.skep.protocol.JsonLayouts;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.control.ExplanationList;
import org.skep.protocol.control.RevisionList;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.protocol.control.ServiceList;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.rpc.ProposedId;
import org.skep.rules.Dependents;
import org.skep.rules.JobVersions;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.Revisions;
import org.skep.rules.placement.DataGuard.Consent;
import org.skep.rules.warning.ServiceWarnings;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Serves the Control API calls for services. */
@Component
public final class ServiceOperations implements ControlMethods {

    private final ManagerStore store;
    private final ServiceWriter serviceWriter;
    private final ServiceExtensions extensions;
    private final Clock clock;

    @Activate
    public ServiceOperations(
            @Reference ManagerStore store,
            @Reference PlacementStrategyRegistry strategies,
            @Reference ManagerDriverRegistry drivers,
            @Reference ServiceExtensions extensions) {
        this(store, strategies, drivers, extensions, Clock.systemUTC());
    }

    /** Creates operations that call no plug-ins. */
    public ServiceOperations(ManagerStore store, PlacementStrategyRegistry strategies, ManagerDriverRegistry drivers) {
        this(store, strategies, drivers, Clock.systemUTC());
    }

    ServiceOperations(
            ManagerStore store, PlacementStrategyRegistry strategies, ManagerDriverRegistry drivers, Clock clock) {
        this(store, strategies, drivers, new ServiceExtensions(), clock);
    }

    public ServiceOperations(
            ManagerStore store,
            PlacementStrategyRegistry strategies,
            ManagerDriverRegistry drivers,
            ServiceExtensions extensions,
            Clock clock) {
        this.store = store;
        this.extensions = extensions;
        this.serviceWriter = new ServiceWriter(strategies, drivers, clock);
        this.clock = clock;
    }

    /** Creates operations with another clock, for the test kit. */
    public static ServiceOperations withClock(
            ManagerStore store, PlacementStrategyRegistry strategies, ManagerDriverRegistry drivers, Clock clock) {
        return new ServiceOperations(store, strategies, drivers, clock);
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListServicesMethod(),
                call -> list(call.getStack()),
                part -> ServiceList.newBuilder().addAllServices(part).build());
        api.addUnary(ControlGrpc.getGetServiceMethod(), call -> get(call.getReference()));
        api.addCreate(ControlGrpc.getCreateServiceMethod(), this::create);
        api.addUnary(ControlGrpc.getUpdateServiceMethod(), this::update);
        api.addUnary(ControlGrpc.getRollbackServiceMethod(), call -> rollback(call, /* dryRun= */ false));
        api.addUnary(ControlGrpc.getPlanServiceRollbackMethod(), call -> rollback(call, /* dryRun= */ true));
        api.addAction(ControlGrpc.getRemoveServiceMethod(), call -> remove(call.getReference()));
        api.addList(
                ControlGrpc.getGetServiceHistoryMethod(),
                call -> history(call.getReference()),
                part -> RevisionList.newBuilder().addAllRevisions(part).build());
        api.addUnary(ControlGrpc.getGetServiceWarningsMethod(), call -> warnings(get(call.getReference())));
        api.addList(
                ControlGrpc.getExplainServiceMethod(),
                call -> explain(call.getReference()),
                part -> ExplanationList.newBuilder().addAllExplanations(part).build());
    }

    private Explanation warnings(Service service) {
        return Explanation.newBuilder()
                .addAllReasons(new ServiceWarnings(store.view()).of(service).toList())
                .addAllReasons(extensions.warnings(service.getSpec()))
                .build();
    }

    private static OptionalLong revision(RollbackServiceRequest request) {
        return request.getRevision() == 0 ? OptionalLong.empty() : OptionalLong.of(request.getRevision());
    }

    public static Service find(View view, String reference) {
        return ReferenceResolver.resolve("service", reference, view.services(), Names::of);
    }

    public List<Service> list() {
        return list("");
    }

    /** @param stack empty for all services */
    private List<Service> list(String stack) {
        View view = store.view();
        return (stack.isEmpty() ? view.services().all().stream() : new Dependents(view).ofStack(stack))
                .sorted(Comparator.comparing(Names::of))
                .toList();
    }

    public Service get(String reference) {
        return find(store.view(), reference);
    }

    public Service create(ServiceSpec spec, Requester by) {
        return create(CreateServiceRequest.newBuilder().setSpec(spec).setBy(by).build());
    }

    private Service create(CreateServiceRequest request) {
        ServiceSpec spec = request.getSpec();
        boolean named = !spec.getAnnotations().getName().isEmpty();
        String id = ProposedId.orRandom();
        ServiceValidator.check(named ? spec : withName(spec, "unnamed"));
        // The placeholder is not a valid name, so no existing service has the same name.
        extensions.validate(store, List.of(named ? spec : withName(spec, "(unnamed)")), other -> false, Map.of());
        ServiceSpec withPorts = extensions.withTaskPorts(store, spec);
        return readBack(store.update(Consent.ofDockerDeploy(request.getDeployedServicesList()), tx -> {
            ServiceSpec complete = named
                    ? withPorts
                    : withName(
                            withPorts,
                            RandomNames.words(n -> tx.services().named(n).isPresent()));
            String name = complete.getAnnotations().getName();
            if (tx.services().named(name).isPresent()) {
                throw ControlErrors.nameConflict("service", name);
            }
            ServiceSpec resolved = ServiceResolver.resolve(complete, ServiceSpec.getDefaultInstance(), tx);
            serviceWriter.check("", ServiceSpec.getDefaultInstance(), resolved, tx);
            Service created = serviceWriter.create(tx, id, resolved, request.getBy());
            JobVersions.runAddedDependencies(tx, ServiceSpec.getDefaultInstance(), resolved);
            return withLayout(tx, created, request.getJsonLayout());
        }));
    }

    public Service update(String id, long version, ServiceSpec requested, Requester by) {
        UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder().setId(id);
        request.getVersionBuilder().setIndex(version);
        return update(request.setSpec(requested).setBy(by).build());
    }

    private Service update(UpdateServiceRequest request) {
        ServiceSpec requested = request.getSpec();
        ServiceValidator.check(requested);
        extensions.validate(store, List.of(requested), other -> false, Map.of());
        ServiceSpec spec = extensions.withTaskPorts(store, requested);
        return readBack(store.update(Consent.ofDockerDeploy(request.getDeployedServicesList()), tx -> {
            Service service =
                    getAtVersion(tx, request.getId(), request.getVersion().getIndex());
            if (!Names.of(service).equals(spec.getAnnotations().getName())) {
                throw ControlErrors.notSupported(
                        "renaming service " + Names.of(service) + " to "
                                + spec.getAnnotations().getName(),
                        "create a new service");
            }
            if (service.getSpec().getModeCase() != spec.getModeCase()) {
                throw SkepException.user(
                        ErrorCodes.MODE_CHANGE,
                        "service " + Names.of(service) + ": the mode cannot be changed",
                        "remove the service and create it again");
            }
            ServiceSpec resolved = ServiceResolver.resolve(spec, service.getSpec(), tx);
            serviceWriter.check(service.getId(), service.getSpec(), resolved, tx);
            Service updated = serviceWriter.update(
                    tx, service, OnDemandJobs.withoutUnintendedRun(service.getSpec(), resolved), request.getBy());
            JobVersions.runAddedDependencies(tx, service.getSpec(), resolved);
            return withLayout(
                    tx,
                    updated,
                    request.hasJsonLayout()
                            ? JsonLayouts.next(service, updated.getSpec(), request.getJsonLayout())
                            : updated.getJsonLayout());
        }));
    }

    private static Service withLayout(Transaction tx, Service service, JsonLayout layout) {
        if (layout.equals(service.getJsonLayout())) {
            return service;
        }
        Service changed = tx.services().get(service.getId()).orElseThrow().toBuilder()
                .setJsonLayout(layout)
                .build();
        tx.update(changed);
        return changed;
    }

    public Service rollback(String id, long version, OptionalLong revision, Requester by) {
        return rollback(Services.rollbackRequest(id, version, revision, by).build(), /* dryRun= */ false);
    }

    private Service rollback(RollbackServiceRequest request, boolean dryRun) {
        String id = request.getId();
        long version = request.getVersion().getIndex();
        OptionalLong revision = revision(request);
        store.requireLeader();
        View view = store.view();
        // Plug-ins cannot be called in the transaction, which rejects any other version of the service.
        view.services()
                .get(id)
                .filter(service -> service.getMeta().getVersion().getIndex() == version)
                .map(service -> target(view, service, revision).getSpec())
                .map(List::of)
                .ifPresent(specs -> extensions.validateRollback(store, specs, other -> false, Map.of()));
        Service result = DryRunAbort.update(store, dryRun, Consent.NONE, tx -> {
            Service service = getAtVersion(tx, id, version);
            Revision target = target(tx, service, revision);
            ServiceSpec spec = ServiceResolver.resolve(target.getSpec(), target.getSpec(), tx);
            serviceWriter.check(id, service.getSpec(), spec, tx);
            return serviceWriter.rollback(
                    tx, service, OnDemandJobs.withoutUnintendedRun(service.getSpec(), spec), target, request.getBy());
        });
        return dryRun ? result : readBack(result);
    }

    private static Revision target(View view, Service service, OptionalLong revision) {
        if (revision.isPresent()) {
            long number = revision.getAsLong();
            if (number == service.getRevision()) {
                throw SkepException.user(
                        "NO_SUCH_REVISION",
                        "service " + Names.of(service) + " is already at revision " + number,
                        "specify an earlier revision");
            }
            return Revisions.of(view, service.getId(), number).orElseThrow(() -> noSuchRevision(view, service, number));
        }
        if (!service.hasPreviousSpec()) {
            throw SkepException.state(
                    ErrorCodes.NO_PREVIOUS_SPEC,
                    "service " + Names.of(service) + " has no previous specification to roll back to",
                    "");
        }
        return Revision.newBuilder()
                .setNumber(Revisions.findOrigin(view, service, service.getPreviousSpec()))
                .setSpec(service.getPreviousSpec())
                .build();
    }

    private static SkepException noSuchRevision(View view, Service service, long number) {
        List<Revision> revisions = Revisions.of(view, service.getId());
        return SkepException.user(
                "NO_SUCH_REVISION",
                "service " + Names.of(service) + " has no revision " + number,
                revisions.isEmpty()
                        ? ""
                        : "specify a revision from "
                                + revisions.getLast().getNumber() + " to "
                                + revisions.get(0).getNumber());
    }

    public void remove(String reference) {
        store.update(tx -> {
            Service service = find(tx, reference);
            ServiceWriter.remove(tx, service);
            // Docker's client removes a stack service by service, and then removes its secrets and networks.
            String stack = Stacks.nameOf(service.getSpec().getAnnotations());
            if (!stack.isEmpty() && new Dependents(tx).ofStack(stack).findAny().isEmpty()) {
                Revisions.emptyRecord(tx, stack);
            }
            return null;
        });
    }

    public List<Revision> history(String reference) {
        View view = store.view();
        return Revisions.of(view, find(view, reference).getId());
    }

    public List<Explanation> explain(String reference) {
        View view = store.view();
        Service service = find(view, reference);
        List<Explanation> tasks = new ServiceExplainer(view, service, clock.instant()).lines();
        return Stream.concat(tasks.stream(), extensions.explain(service.getId()).stream())
                .toList();
    }

    private static Service getAtVersion(View view, String id, long version) {
        Service service = view.services().get(id).orElseThrow(() -> ControlErrors.notFound("service", id));
        if (service.getMeta().getVersion().getIndex() != version) {
            throw ControlErrors.outOfSequence("service", Names.of(service));
        }
        return service;
    }

    /** Returns the stored service with the new version, unless the service has already been removed. */
    private Service readBack(Service service) {
        return store.localView().services().get(service.getId()).orElse(service);
    }

    private static ServiceSpec withName(ServiceSpec spec, String name) {
        ServiceSpec.Builder named = spec.toBuilder();
        named.getAnnotationsBuilder().setName(name);
        return named.build();
    }
}
