package org.skep.backups.restore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Volume;
import org.skep.rules.volume.VolumeIndexes;

/** Returns a restored service to the usual placement once the service runs on its data. */
@Component
public final class StartedServicesController implements Controller {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final ManagerStore store;

    @Activate
    public StartedServicesController(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "restored-services";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.VOLUMES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) {
        List<Volume> restored = store.localView().volumes().by(VolumeIndexes.RESTORED_FOR).stream()
                .distinct()
                .filter(volume -> !volume.hasPendingRestore())
                .toList();
        if (restored.isEmpty()) {
            return Optional.empty();
        }
        Set<String> names = restored.stream()
                .flatMap(volume -> volume.getRestoredForList().stream())
                .collect(Collectors.toSet());
        // The services are read after the volumes, so that tasks from before the restore do not count as running.
        Set<String> starting = swarm.localView().services().stream()
                .filter(service -> names.contains(service.name()))
                .filter(service -> service.phase() != ServiceInfo.Phase.CONVERGED)
                .map(ServiceInfo::name)
                .collect(Collectors.toSet());
        for (Volume volume : restored) {
            List<String> remaining = volume.getRestoredForList().stream()
                    .filter(starting::contains)
                    .toList();
            if (remaining.size() < volume.getRestoredForCount()) {
                store.updateWithoutCapacityCheck(tx -> {
                    if (tx.volumes().get(volume.getId()).equals(Optional.of(volume))) {
                        tx.update(volume.toBuilder()
                                .clearRestoredFor()
                                .addAllRestoredFor(remaining)
                                .build());
                    }
                    return null;
                });
            }
        }
        return Optional.of(POLL_INTERVAL);
    }
}
