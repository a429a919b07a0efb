package org.skep.command.support.listing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.skep.command.support.value.PortParser;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;

/** Formats published ports as one line, such as {@code *:8080-8081->80-81/tcp}. */
public final class PortList {

    private PortList() {}

    /** Returns a service's published ports, including port numbers that the swarm allocated. */
    public static List<PortConfig> of(Service service) {
        List<PortConfig> allocated = service.getEndpoint().getPortsList();
        return allocated.isEmpty() ? service.getSpec().getEndpoint().getPortsList() : allocated;
    }

    public static String print(List<PortConfig> ports) {
        List<PortConfig> sorted = ports.stream()
                .filter(port -> port.getPublishedPort() != 0)
                .sorted(Comparator.comparing(PortConfig::getProtocol)
                        .thenComparing(PortConfig::getPublishMode)
                        .thenComparing(PortConfig::getHostIp)
                        .thenComparingInt(PortConfig::getPublishedPort)
                        .thenComparingInt(PortConfig::getTargetPort))
                .toList();
        List<PortRange> ranges = new ArrayList<>();
        for (PortConfig port : sorted) {
            PortRange last = ranges.isEmpty() ? null : ranges.getLast();
            if (last != null && last.isContinuedBy(port)) {
                ranges.set(ranges.size() - 1, new PortRange(last.first, last.length + 1));
            } else {
                ranges.add(new PortRange(port, 1));
            }
        }
        return ranges.stream().map(PortRange::print).collect(Collectors.joining(", "));
    }

    private record PortRange(PortConfig first, int length) {

        boolean isContinuedBy(PortConfig port) {
            return port.getProtocol() == first.getProtocol()
                    && port.getPublishMode() == first.getPublishMode()
                    && port.getHostIp().equals(first.getHostIp())
                    && port.getPublishedPort() == first.getPublishedPort() + length
                    && port.getTargetPort() == first.getTargetPort() + length;
        }

        String print() {
            return address() + ":" + range(first.getPublishedPort()) + "->" + range(first.getTargetPort()) + "/"
                    + PortParser.print(first.getProtocol());
        }

        private String address() {
            String address = first.getHostIp();
            return address.isEmpty() ? "*" : address.contains(":") ? "[" + address + "]" : address;
        }

        private String range(int start) {
            return length == 1 ? String.valueOf(start) : start + "-" + (start + length - 1);
        }
    }
}
