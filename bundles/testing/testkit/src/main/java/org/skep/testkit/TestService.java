package org.skep.testkit;

import java.util.Locale;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.server.service.SpecDefinition;
import org.skep.protocol.Mount;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;

/** The specification of a service for {@link TestSwarm#deploy}. Immutable. */
public final class TestService {

    private final ServiceSpec spec;

    private TestService(ServiceSpec.Builder spec) {
        this.spec = spec.build();
    }

    public static TestService replicated(String name, long replicas) {
        ServiceSpec.Builder spec = named(name);
        spec.getReplicatedBuilder().setReplicas(replicas);
        return new TestService(spec);
    }

    /** Returns a replicated job with one completion, whose task is not restarted. */
    public static TestService job(String name) {
        ServiceSpec.Builder spec = named(name);
        spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
        return new TestService(spec);
    }

    private static ServiceSpec.Builder named(String name) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName(name);
        spec.getTaskBuilder().getContainerBuilder().setImage("example:1");
        return spec;
    }

    public TestService label(String key, String value) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getAnnotationsBuilder().putLabels(key, value);
        return new TestService(changed);
    }

    public TestService option(ServiceOption option, String value) {
        return label(option.label(), value);
    }

    public TestService image(String image) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().getContainerBuilder().setImage(image);
        return new TestService(changed);
    }

    /** Adds a pre-start step, which never completes in a {@link TestSwarm}. */
    public TestService preStart(String command) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().addPreStartBuilder().addCommand(command);
        return new TestService(changed);
    }

    /** Sets the number of tasks that a run of a replicated job completes. */
    public TestService completions(long count) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getReplicatedJobBuilder().setMaxConcurrent(count).setTotalCompletions(count);
        return new TestService(changed);
    }

    /** Restarts failed tasks. Zero attempts stand for no limit. */
    public TestService restartOnFailure(long maxAttempts) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder()
                .getRestartBuilder()
                .setCondition(RestartPolicy.RestartCondition.ON_FAILURE)
                .setMaxAttempts(maxAttempts);
        return new TestService(changed);
    }

    /** Sets {@code --update-failure-action}: {@code pause}, {@code continue} or {@code rollback}. */
    public TestService failureAction(String action) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.setUpdate(ServiceDefaults.UPDATE.toBuilder()
                .setFailureAction(UpdateConfig.FailureAction.valueOf(action.toUpperCase(Locale.ROOT))));
        return new TestService(changed);
    }

    /** Mounts a writable local volume. */
    public TestService volume(String name) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource(name)
                .setTarget("/data");
        return new TestService(changed);
    }

    /** Reserves CPUs for each task. A node has 64 CPUs. */
    public TestService reserveCpus(double cpus) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(Math.round(cpus * 1e9));
        return new TestService(changed);
    }

    /** Returns the definition, for tests of {@link ServiceExtension#validate}. */
    public ServiceDefinition definition() {
        return new SpecDefinition(spec);
    }

    ServiceSpec spec() {
        return spec;
    }
}
