package org.skep.control.server.volume;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.authz.StackView;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DataRowList;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.volume.DataRow;
import org.skep.rules.Dependents;
import org.skep.rules.placement.DataTable;
import org.skep.store.View;

/** Serves the {@link DataTable} of the services that the caller may see, and adds the backup and the policy {@code restore}. */
@Component
public final class DataTableOperations implements ControlMethods {

    private final ManagerStore store;
    private final List<FailurePredictor> predictors = new CopyOnWriteArrayList<>();
    private final List<SwarmBackupSchedules> schedules = new CopyOnWriteArrayList<>();

    @Activate
    public DataTableOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(SwarmBackupSchedules service) {
        schedules.add(service);
    }

    void unbind(SwarmBackupSchedules service) {
        schedules.remove(service);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindPredictor(FailurePredictor service) {
        predictors.add(service);
    }

    void unbindPredictor(FailurePredictor service) {
        predictors.remove(service);
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListDataRowsMethod(),
                this::list,
                part -> DataRowList.newBuilder().addAllRows(part).build());
    }

    List<DataRow> list(ListDataRowsRequest request) {
        // Services of other stacks can share a source, and so affect the rows.
        View view = store.unfilteredView();
        List<Service> services = select(StackView.of(view, ManagerStore.callerScope(view)), request);
        return DataTable.of(view, store.broker(), services).stream()
                .map(row -> savedVolume(view, row)
                        .map(volume -> withBackups(view, volume, row))
                        .orElse(row))
                .toList();
    }

    private static List<Service> select(View visible, ListDataRowsRequest request) {
        if (request.getServicesCount() > 0) {
            return request.getServicesList().stream()
                    .map(reference -> ReferenceResolver.resolve("service", reference, visible.services(), Names::of))
                    .toList();
        }
        String stack = request.getStack();
        List<Service> services = (stack.isEmpty()
                        ? visible.services().all().stream()
                        : new Dependents(visible).ofStack(stack))
                .sorted(Comparator.comparing(Names::of))
                .toList();
        if (services.isEmpty() && !stack.isEmpty()) {
            throw ControlErrors.notFound("stack", stack);
        }
        return services;
    }

    /** No backup saves a volume that has separate data on several nodes. */
    private static Optional<Volume> savedVolume(View view, DataRow row) {
        return view.volumes()
                .named(row.getSource())
                .filter(volume -> row.getType() == DataRow.Type.VOLUME
                        && VolumeLocations.isTracked(volume)
                        && VolumeLocations.current(volume).size() <= 1);
    }

    private DataRow withBackups(View view, Volume volume, DataRow row) {
        DataRow.Builder changed = row.toBuilder();
        BackupSchedules all = new BackupSchedules(view, schedules);
        if (all.all(volume).findAny().isPresent()) {
            changed.setBackup(
                    all.own(volume).findAny().isPresent()
                            ? DataRow.Backup.VOLUME_SCHEDULE
                            : DataRow.Backup.SWARM_SCHEDULE);
        }
        return predictors.stream()
                .findFirst()
                .map(predictor -> predictor.predict(view, volume, changed.build()))
                .orElseGet(changed::build);
    }
}
