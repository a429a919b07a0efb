package org.skep.shell.commands.listing;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.listing.PortList;
import org.skep.command.support.listing.TableText;
import org.skep.control.status.ReplicaSummary;
import org.skep.protocol.Service;
import org.skep.protocol.control.TaskCounts;

/** The table of services that {@code service ls} prints. */
public final class ServiceTable {

    public static final FilterKeys<Service> KEYS = new FilterKeys<Service>()
            .prefix("id", Service::getId)
            .label("label", service -> service.getSpec().getAnnotations().getLabelsMap())
            .oneOf(
                    "mode",
                    List.of("replicated", "global", "replicated-job", "global-job"),
                    (service, mode) -> mode(service).equals(mode.replace('-', ' ')))
            .prefix("name", service -> service.getSpec().getAnnotations().getName())
            .oneOf(
                    "runtime",
                    List.of("container", "plugin"),
                    (service, runtime) -> service.getSpec().getTask().hasContainer() == runtime.equals("container"));

    private final Map<String, TaskCounts> taskCounts;

    public ServiceTable(Map<String, TaskCounts> taskCounts) {
        this.taskCounts = taskCounts;
    }

    public Outcome print(List<Service> all, FilterOption filter, ListOptions options) {
        List<Service> services = all.stream()
                .filter(filter.toPredicate(KEYS))
                .sorted(Comparator.comparing(
                        service -> service.getSpec().getAnnotations().getName(), new NaturalOrder()))
                .toList();
        List<Column<Service>> columns = List.of(
                Column.of("ID", "ID", service -> TableText.shortId(service.getId(), options.noTrunc())),
                Column.of(
                        "NAME",
                        "Name",
                        service -> service.getSpec().getAnnotations().getName()),
                Column.of("MODE", "Mode", ServiceTable::mode),
                Column.of(
                        "REPLICAS",
                        "Replicas",
                        service -> ReplicaSummary.of(
                                service, taskCounts.getOrDefault(service.getId(), TaskCounts.getDefaultInstance()))),
                Column.of(
                        "IMAGE",
                        "Image",
                        service -> TableText.shortImage(
                                service.getSpec().getTask().getContainer().getImage(), options.noTrunc())),
                Column.of("PORTS", "Ports", service -> PortList.print(PortList.of(service))));
        return Outcome.table(columns, services, options);
    }

    private static String mode(Service service) {
        return switch (service.getSpec().getModeCase()) {
            case GLOBAL -> "global";
            case REPLICATED_JOB -> "replicated job";
            case GLOBAL_JOB -> "global job";
            default -> "replicated";
        };
    }
}
