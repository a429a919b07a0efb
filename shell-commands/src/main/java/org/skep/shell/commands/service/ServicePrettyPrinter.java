package org.skep.shell.commands.service;

import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.skep.api.command.Outcome;
import org.skep.api.swarm.ServiceOption;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.field.SpecPrinter;
import org.skep.command.support.listing.PortList;
import org.skep.docker.json.ServiceTree;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.value.HumanDurations;

/**
 * Formats a service for {@code service inspect --pretty}, with the same field names as Docker.
 *
 * @param networkName returns the name of the network with a given ID
 * @param options the options of plug-ins
 */
record ServicePrettyPrinter(UnaryOperator<String> networkName, List<ServiceOption> options, Instant now) {

    private static final List<String> SECTION_HEADINGS = List.of(
            "UpdateConfig",
            "RollbackConfig",
            "ContainerSpec",
            "Capabilities",
            "Host access",
            "SysCtls",
            "Ulimits",
            "RestartPolicy",
            "Mounts",
            "Configs",
            "Secrets",
            "Log Driver",
            "Healthcheck");

    Outcome print(Service service) {
        ServiceSpec.Builder withAllocatedPorts = service.getSpec().toBuilder();
        withAllocatedPorts.getEndpointBuilder().clearPorts().addAllPorts(PortList.of(service));
        ServiceSpec spec = ServiceDefaults.fill(withAllocatedPorts.build());
        SpecPrinter specPrinter = new SpecPrinter(spec);
        KeyValueLayout layout = new KeyValueLayout()
                .field("ID", service.getId())
                .field("Name", spec.getAnnotations().getName())
                .optionalField("Revision", service.getRevision() == 0 ? null : service.getRevision())
                .group("Labels", specPrinter.section("Labels"))
                .group("Options", section -> printOptions(spec, section));
        printMode(service, layout);
        layout.group("UpdateStatus", statusLayout -> printUpdateStatus(service, statusLayout))
                .line("Placement:")
                .indented(specPrinter.section("Placement"));
        SECTION_HEADINGS.forEach(heading -> layout.group(heading, specPrinter.section(heading)));
        layout.group("Resources", resources -> {
                    resources
                            .group("Reservations", specPrinter.section("Reservations"))
                            .group("Limits", specPrinter.section("Limits"));
                    specPrinter.section("Resources").accept(resources);
                })
                .optionalField(
                        "Networks",
                        spec.getTask().getNetworksList().stream()
                                .map(network -> networkName.apply(network.getTarget()))
                                .collect(Collectors.joining(" ")));
        layout.group(
                "Virtual IPs",
                section -> service.getEndpoint()
                        .getVirtualIpsList()
                        .forEach(virtualIp ->
                                section.field(networkName.apply(virtualIp.getNetworkId()), virtualIp.getAddr())));
        specPrinter.section("Endpoint").accept(layout);
        return layout.group("Ports", specPrinter.section("Ports")).outcome();
    }

    private void printOptions(ServiceSpec spec, KeyValueLayout layout) {
        for (ServiceOption option : options) {
            layout.optionalField(option.name(), spec.getAnnotations().getLabelsOrDefault(option.label(), ""));
        }
    }

    private void printMode(Service service, KeyValueLayout layout) {
        ServiceSpec spec = service.getSpec();
        switch (spec.getModeCase()) {
            case GLOBAL -> layout.field("Service Mode", "Global");
            case GLOBAL_JOB -> layout.field("Service Mode", "Global Job");
            case REPLICATED_JOB ->
                layout.field("Service Mode", "Replicated Job")
                        .field(" Max Concurrent", spec.getReplicatedJob().getMaxConcurrent())
                        .field(" Total Completions", spec.getReplicatedJob().getTotalCompletions());
            default ->
                layout.field("Service Mode", "Replicated")
                        .field(" Replicas", spec.getReplicated().getReplicas());
        }
        if (service.getJobStatus().hasLastExecution()) {
            layout.field(" Run", service.getJobStatus().getJobIteration().getIndex())
                    .field(
                            " Last Execution",
                            HumanDurations.ago(service.getJobStatus().getLastExecution(), now));
        }
    }

    private void printUpdateStatus(Service service, KeyValueLayout layout) {
        if (service.getUpdateStatus().getState() != UpdateState.UNKNOWN) {
            UpdateStatus status = service.getUpdateStatus();
            layout.field("State", ServiceTree.state(status.getState()))
                    .optionalField(
                            "Started", status.hasStartedAt() ? HumanDurations.ago(status.getStartedAt(), now) : null)
                    .optionalField(
                            "Completed",
                            status.hasCompletedAt() ? HumanDurations.ago(status.getCompletedAt(), now) : null)
                    .field("Message", status.getMessage());
        }
    }
}
