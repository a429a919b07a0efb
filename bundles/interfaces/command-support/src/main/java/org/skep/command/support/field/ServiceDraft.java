package org.skep.command.support.field;

import java.util.List;
import java.util.Optional;
import org.skep.docker.json.EmptyParts;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.value.Capabilities;

/** A mutable service spec that flags are applied to. */
public final class ServiceDraft {

    private final ServiceSpec original;
    private final ServiceSpec.Builder spec;
    private final Context context;
    private boolean skipImageResolution;
    private List<String> addedCapabilities = List.of();

    /** Supplies the data that flags need from outside the command line. */
    public interface Context {

        /** Returns an environment variable of the client. */
        Optional<String> environment(String name);

        /** Reads a file that a flag names. */
        byte[] read(String file, int limit);

        /** Resolves a network name or ID to its ID. */
        String networkId(String reference);
    }

    public ServiceDraft(ServiceSpec spec, Context context) {
        this.original = spec;
        this.spec = spec.toBuilder();
        this.context = context;
    }

    public ServiceSpec build() {
        return EmptyParts.drop(spec, original);
    }

    /** Whether to resolve the image's tag to a digest through the registry. */
    public boolean resolvesImage() {
        return !skipImageResolution;
    }

    void setSkipImageResolution(boolean skip) {
        skipImageResolution = skip;
    }

    Context context() {
        return context;
    }

    ServiceSpec.Builder spec() {
        return spec;
    }

    TaskSpec.Builder task() {
        return spec.getTaskBuilder();
    }

    ContainerSpec.Builder container() {
        return task().getContainerBuilder();
    }

    ResourceRequirements.Builder resources() {
        return task().getResourcesBuilder();
    }

    /**
     * Returns the restart policy's builder. A missing policy is first set to swarm mode's defaults, because flags may
     * set only some of its fields.
     */
    RestartPolicy.Builder restart() {
        if (!task().hasRestart()) {
            task().setRestart(ServiceDefaults.RESTART);
        }
        return task().getRestartBuilder();
    }

    /**
     * Returns the health check's builder. A disabled check ({@code NONE}) is cleared first, so that new settings enable
     * the check again.
     */
    HealthConfig.Builder health() {
        HealthConfig.Builder health = container().getHealthcheckBuilder();
        if (health.getTestCount() > 0 && health.getTest(0).equals("NONE")) {
            health.clear();
        }
        return health;
    }

    UpdateConfig.Builder update() {
        if (!spec.hasUpdate()) {
            spec.setUpdate(ServiceDefaults.UPDATE);
        }
        return spec.getUpdateBuilder();
    }

    UpdateConfig.Builder rollback() {
        if (!spec.hasRollback()) {
            spec.setRollback(ServiceDefaults.UPDATE);
        }
        return spec.getRollbackBuilder();
    }

    /**
     * Adds capabilities, and removes them from the drop list. If one command both adds and drops a capability,
     * {@code --cap-add} wins.
     */
    void addCapabilities(List<String> names) {
        addedCapabilities = CollectionEdits.without(names, List.of(Capabilities.RESET));
        List<String> all = withCapabilities(container().getCapabilityAddList(), names);
        container().clearCapabilityAdd().addAllCapabilityAdd(all);
        List<String> dropped = CollectionEdits.without(container().getCapabilityDropList(), names);
        container().clearCapabilityDrop().addAllCapabilityDrop(dropped);
    }

    void dropCapabilities(List<String> requested) {
        List<String> names = CollectionEdits.without(requested, addedCapabilities);
        List<String> all = withCapabilities(container().getCapabilityDropList(), names);
        container().clearCapabilityDrop().addAllCapabilityDrop(all);
        List<String> kept = CollectionEdits.without(container().getCapabilityAddList(), names);
        container().clearCapabilityAdd().addAllCapabilityAdd(kept);
    }

    private static List<String> withCapabilities(List<String> current, List<String> names) {
        List<String> all = CollectionEdits.with(names.contains(Capabilities.RESET) ? List.of() : current, names);
        return CollectionEdits.without(all, List.of(Capabilities.RESET));
    }
}
