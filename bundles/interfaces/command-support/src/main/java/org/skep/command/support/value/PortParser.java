package org.skep.command.support.value;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.skep.protocol.PortConfig;
import org.skep.protocol.value.PortMapping;

/**
 * Parses and formats published ports: {@code [PUBLISHED:]TARGET[/PROTOCOL]}, or
 * {@code published=8080,target=80[,protocol=tcp][,mode=host]}. {@code host_ip=127.0.0.1} binds to one host address. The
 * default mode is ingress.
 */
public final class PortParser {

    /** As in Docker, published port 0 lets the swarm choose a port. */
    private static final String ANY_PORT = "0";

    private PortParser() {}

    /** Parses the value of {@code --publish} or {@code --publish-rm}. A range yields several ports. */
    public static List<PortConfig> parse(String text) {
        return text.contains("=") ? parseLongForm(text) : PortMapping.parse(text);
    }

    public static String print(PortConfig.Protocol protocol) {
        return protocol.name().toLowerCase(Locale.ROOT);
    }

    /** Formats a port in the short syntax, or in the long syntax for host mode. */
    public static String print(PortConfig port) {
        if (port.getPublishMode() == PortConfig.PublishMode.HOST) {
            return "mode=host," + (port.getPublishedPort() == 0 ? "" : "published=" + port.getPublishedPort() + ",")
                    + "target=" + port.getTargetPort()
                    + (port.getHostIp().isEmpty() ? "" : ",host_ip=" + port.getHostIp())
                    + (port.getProtocol() == PortConfig.Protocol.TCP ? "" : ",protocol=" + print(port.getProtocol()));
        }
        return (port.getPublishedPort() == 0 ? "" : port.getPublishedPort() + ":") + port.getTargetPort() + "/"
                + print(port.getProtocol());
    }

    private static List<PortConfig> parseLongForm(String text) {
        PortConfig.Builder template = PortConfig.newBuilder();
        String target = "";
        String published = ANY_PORT;
        for (CsvOptions.Field field : CsvOptions.fields(text)) {
            String value = field.requiredValue(text);
            switch (field.key()) {
                case "target" -> target = value;
                case "published" -> published = value;
                case "protocol" -> template.setProtocol(PortMapping.protocol(value, text));
                case "mode" -> template.setPublishMode(mode(value, text));
                case "host_ip" -> template.setHostIp(value);
                default ->
                    throw ValueErrors.invalid(
                            text,
                            "a port",
                            "'" + ValueErrors.printable(field.key())
                                    + "' is not target, published, protocol, mode or host_ip");
            }
        }
        if (target.isEmpty()) {
            throw ValueErrors.invalid(text, "a port", "target is missing: " + PortMapping.FORM);
        }
        return PortMapping.pairs(
                target, Optional.of(published).filter(port -> !port.equals(ANY_PORT)), template.build(), text);
    }

    private static PortConfig.PublishMode mode(String value, String text) {
        return switch (value) {
            case "host" -> PortConfig.PublishMode.HOST;
            case "ingress" -> PortConfig.PublishMode.INGRESS;
            default ->
                throw ValueErrors.invalid(
                        text, "a port", "mode must be host or ingress, not '" + ValueErrors.printable(value) + "'");
        };
    }
}
