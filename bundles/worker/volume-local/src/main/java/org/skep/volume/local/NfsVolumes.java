package org.skep.volume.local;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * Volumes with {@code type=nfs,o=addr=HOST,device=:/PATH}. Translates the options and delegates to the {@code nfs}
 * driver.
 */
final class NfsVolumes implements VolumeDriver {

    private static final String ADDRESS = "addr";

    private volatile VolumeDriver driver;

    void setDriver(VolumeDriver value) {
        driver = value;
    }

    void unsetDriver(VolumeDriver value) {
        if (driver == value) {
            driver = null;
        }
    }

    @Override
    public void validate(Map<String, String> options) {
        driver().validate(translate(options));
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) throws InterruptedException {
        return driver().mount(translate(volume), taskId);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        driver().unmount(translate(volume), taskId);
    }

    @Override
    public void remove(VolumeDescription volume) {
        driver().remove(translate(volume));
    }

    private VolumeDriver driver() {
        VolumeDriver current = driver;
        if (current == null) {
            throw SkepException.state(
                    RuntimeDriver.UNAVAILABLE,
                    "no volume driver nfs on this node",
                    "run \"plugin enable nfs\" or \"bundle start org.skep.volume.nfs\"");
        }
        return current;
    }

    private static VolumeDescription translate(VolumeDescription volume) {
        return new VolumeDescription(volume.name(), translate(volume.options()));
    }

    private static Map<String, String> translate(Map<String, String> values) {
        LocalOptions options = LocalOptions.of(values);
        int pathStart = options.device().indexOf(":/") + 1;
        if (pathStart == 0) {
            throw LocalOptions.invalid(
                    "device", options.device(), "type=nfs requires device=:/PATH, the path on the server");
        }
        String hostInDevice = options.device().substring(0, pathStart - 1).replaceAll("^\\[(.*)]$", "$1");
        String server = options.value(ADDRESS).orElse(hostInDevice);
        if (server.isEmpty()) {
            throw LocalOptions.invalid(
                    "o",
                    String.join(",", options.options()),
                    "type=nfs requires the server's address, such as o=addr=HOST,rw");
        }
        Map<String, String> translated = new HashMap<>();
        translated.put("direct", options.type().equals("nfs4") ? "nfs4" : "true");
        translated.put("server", server);
        translated.put("path", options.device().substring(pathStart));
        List<String> others = options.without(ADDRESS);
        if (!others.isEmpty()) {
            translated.put("options", String.join(",", others));
        }
        return translated;
    }
}
