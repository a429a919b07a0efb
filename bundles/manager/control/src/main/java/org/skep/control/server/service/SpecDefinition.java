package org.skep.control.server.service;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.protocol.PortConfig;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.OnDemandJobs;

/** Presents a service specification to plug-ins. */
public record SpecDefinition(ServiceSpec spec) implements ServiceDefinition {

    @Override
    public String name() {
        return spec.getAnnotations().getName();
    }

    @Override
    public Map<String, String> labels() {
        return spec.getAnnotations().getLabelsMap();
    }

    @Override
    public String image() {
        return spec.getTask().getContainer().getImage();
    }

    @Override
    public Mode mode() {
        return switch (spec.getModeCase()) {
            case REPLICATED, MODE_NOT_SET -> Mode.REPLICATED;
            case GLOBAL -> Mode.GLOBAL;
            case REPLICATED_JOB -> Mode.REPLICATED_JOB;
            case GLOBAL_JOB -> Mode.GLOBAL_JOB;
        };
    }

    @Override
    public long replicas() {
        return stopped() ? 0 : spec.getReplicated().getReplicas();
    }

    @Override
    public boolean stopped() {
        return ServiceDefaults.isStopped(spec);
    }

    @Override
    public OptionalLong completions() {
        return spec.hasReplicatedJob()
                ? OptionalLong.of(spec.getReplicatedJob().getTotalCompletions())
                : OptionalLong.empty();
    }

    @Override
    public boolean restartsWithoutLimit() {
        RestartPolicy policy = spec.getTask().hasRestart() ? spec.getTask().getRestart() : ServiceDefaults.RESTART;
        return policy.getCondition() != RestartPolicy.RestartCondition.NONE && policy.getMaxAttempts() == 0;
    }

    @Override
    public long reservedNanoCpus() {
        return spec.getTask().getResources().getReservations().getNanoCpus();
    }

    @Override
    public List<Integer> publishedPorts() {
        return spec.getEndpoint().getPortsList().stream()
                .filter(port -> port.getProtocol() == PortConfig.Protocol.TCP)
                .map(PortConfig::getPublishedPort)
                .filter(port -> port != 0)
                .toList();
    }

    @Override
    public boolean onDemand() {
        return OnDemandJobs.isOnDemand(spec);
    }

    /** Omits the specification, whose environment may be confidential. */
    @Override
    public String toString() {
        return "definition of service " + name();
    }
}
