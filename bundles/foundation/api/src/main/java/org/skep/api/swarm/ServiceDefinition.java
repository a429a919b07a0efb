package org.skep.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/** The specification of a service. */
@ProviderType
public interface ServiceDefinition {

    /** The mode of a service. */
    enum Mode {
        REPLICATED,
        GLOBAL,
        REPLICATED_JOB,
        GLOBAL_JOB
    }

    String name();

    Map<String, String> labels();

    /** Returns the image, with the digest that Skep has resolved, if any: {@code NAME:TAG@sha256:...}. */
    default String image() {
        return "";
    }

    Mode mode();

    /** Returns the replica count of a replicated service; 0 for a stopped service and for other modes. */
    long replicas();

    /** Whether a command such as {@code service stop} has stopped the service. */
    default boolean stopped() {
        return false;
    }

    /** Returns how many tasks of a replicated job must complete; empty for other modes. */
    default OptionalLong completions() {
        return OptionalLong.empty();
    }

    /** Whether a failed task is restarted without a limit on the attempts. */
    default boolean restartsWithoutLimit() {
        return false;
    }

    /** Returns the CPU reservation of each task, in billionths of a CPU; 0 if there is no reservation. */
    long reservedNanoCpus();

    /** Returns the published TCP ports that the specification names. */
    List<Integer> publishedPorts();

    /**
     * Whether the service is a job that only {@link SwarmTransaction#startRun} starts. Such a job has the label
     * {@code skep.schedule} or {@code skep.on-demand=true}. The rule applies even while no plug-in is running.
     */
    boolean onDemand();

    default boolean job() {
        return mode() == Mode.REPLICATED_JOB || mode() == Mode.GLOBAL_JOB;
    }

    default Optional<String> stack() {
        return Optional.ofNullable(labels().get("com.docker.stack.namespace"));
    }

    default Optional<String> option(ServiceOption option) {
        return Optional.ofNullable(labels().get(option.label())).filter(value -> !value.isBlank());
    }

    /** Returns the values of a {@code LIST} option. */
    default List<String> values(ServiceOption option) {
        return option(option).map(text -> List.of(text.strip().split("\\s+"))).orElse(List.of());
    }
}
