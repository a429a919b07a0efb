package org.skep.command.support.value;

import org.skep.protocol.NetworkAttachmentConfig;

/** Parses {@code --network}: a name, or {@code name=NET,alias=NAME,ip=ADDRESS,driver-opt=KEY=VALUE}. */
public final class NetworkOption {

    private NetworkOption() {}

    /** Returns an attachment whose target is the network name or ID as the user wrote it. */
    public static NetworkAttachmentConfig parse(String text) {
        NetworkAttachmentConfig.Builder network = NetworkAttachmentConfig.newBuilder();
        if (!text.contains("=")) {
            network.setTarget(text);
        } else {
            for (CsvOptions.Field field : CsvOptions.fields(text)) {
                switch (field.key()) {
                    case "name" -> network.setTarget(field.requiredValue(text));
                    case "alias" -> network.addAliases(field.requiredValue(text));
                    case "driver-opt" -> {
                        KeyValue option = KeyValue.parse(field.requiredValue(text));
                        network.putDriverAttachmentOpts(option.key(), option.value());
                    }
                    case "ip" -> network.addAddresses(field.requiredValue(text));
                    case "ip6", "mac-address", "link-local-ip", "gw-priority" ->
                        throw ValueErrors.error(
                                "'" + ValueErrors.printable(text) + "': " + field.key() + " isn't supported yet");
                    default ->
                        throw ValueErrors.invalid(
                                text,
                                "a network",
                                "'" + ValueErrors.printable(field.key()) + "' is not name, alias, ip or driver-opt");
                }
            }
        }
        if (network.getTarget().isBlank()) {
            throw ValueErrors.invalid(text, "a network", "its name is missing");
        }
        return network.build();
    }
}
