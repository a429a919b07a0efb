package org.skep.protocol.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.protocol.HostAccess.Device;

/** Parses and formats device mappings: {@code SOURCE[:TARGET[:PERMISSIONS]]}. */
public final class Devices {

    private static final Pattern DEVICE = Pattern.compile("(/[^:]+)(?::(/[^:]+))?(?::([rwm]{1,3}))?");
    private static final String ALL_PERMISSIONS = "rwm";

    private Devices() {}

    public static Device parse(String text) {
        Matcher device = DEVICE.matcher(text);
        if (!device.matches()) {
            throw new ValueException(text, "a device", "use /dev/SOURCE:/dev/TARGET:rwm, such as /dev/ttyUSB0");
        }
        return Device.newBuilder()
                .setSource(device.group(1))
                .setTarget(device.group(2) == null ? device.group(1) : device.group(2))
                .setPermissions(device.group(3) == null ? ALL_PERMISSIONS : device.group(3))
                .build();
    }

    public static String print(Device device) {
        return device.getSource() + ":" + device.getTarget() + ":" + device.getPermissions();
    }
}
