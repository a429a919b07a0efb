package org.skep.overview.snapshot;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.protocol.PortConfig;

/** Converts published ports to the dashboard's JSON form. */
final class PortView {

    private PortView() {}

    static List<Map<String, Object>> of(List<PortConfig> ports) {
        return ports.stream().map(PortView::port).toList();
    }

    private static Map<String, Object> port(PortConfig port) {
        return Map.of(
                "published", port.getPublishedPort(),
                "target", port.getTargetPort(),
                "protocol", port.getProtocol().name().toLowerCase(Locale.ROOT),
                "address", port.getHostIp(),
                "host", port.getPublishMode() == PortConfig.PublishMode.HOST);
    }
}
