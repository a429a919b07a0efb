package org.skep.agent.support;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * Several volume drivers with one name. Each volume stays with the driver that has its data, and other volumes use the
 * first driver.
 *
 * @param drivers the drivers by bundle ID
 * @param bundles the symbolic names by bundle ID
 */
record CompositeVolumeDriver(NavigableMap<Long, VolumeDriver> drivers, Map<Long, String> bundles)
        implements VolumeDriver {

    private record Copy(Path directory, long bundleId) {}

    @Override
    public void validate(Map<String, String> options) {
        drivers.firstEntry().getValue().validate(options);
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) throws InterruptedException {
        List<Copy> copies = copies(volume);
        if (copies.size() > 1 && hasContent(copies.get(0))) {
            throw SkepException.state(
                    RuntimeDriver.UNAVAILABLE,
                    "volume " + volume.name() + " has data in "
                            + copies.stream().map(this::describe).collect(Collectors.joining(" and "))
                            + ", whose drivers have the same name",
                    "move the unwanted directory away, or remove its plugin with \"plugin rm\"");
        }
        return holders(copies).get(0).mount(volume, taskId);
    }

    @Override
    public Optional<Path> find(VolumeDescription volume) {
        return copies(volume).stream().findFirst().map(Copy::directory);
    }

    /** The data may have changed since the mount, so any driver may have mounted the volume. */
    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        drivers.values().forEach(driver -> driver.unmount(volume, taskId));
    }

    @Override
    public void remove(VolumeDescription volume) {
        holders(copies(volume)).forEach(driver -> driver.remove(volume));
    }

    @Override
    public Map<String, String> problems() {
        Map<String, String> problems = new HashMap<>();
        drivers.values().forEach(driver -> problems.putAll(driver.problems()));
        return problems;
    }

    private List<VolumeDriver> holders(List<Copy> copies) {
        return copies.isEmpty()
                ? List.of(drivers.firstEntry().getValue())
                : copies.stream().map(copy -> drivers.get(copy.bundleId())).toList();
    }

    /** Returns the volume's distinct directories. Empty directories count only if all directories are empty. */
    private List<Copy> copies(VolumeDescription volume) {
        Map<Path, Copy> all = new LinkedHashMap<>();
        drivers.forEach((bundleId, driver) ->
                driver.find(volume).ifPresent(directory -> all.putIfAbsent(directory, new Copy(directory, bundleId))));
        List<Copy> withContent =
                all.values().stream().filter(CompositeVolumeDriver::hasContent).toList();
        return withContent.isEmpty() ? List.copyOf(all.values()) : withContent;
    }

    /** A directory that cannot be read counts as having content. */
    private static boolean hasContent(Copy copy) {
        String[] entries = copy.directory().toFile().list();
        return entries == null || entries.length > 0;
    }

    private String describe(Copy copy) {
        return copy.directory() + " (bundle " + bundles.getOrDefault(copy.bundleId(), Long.toString(copy.bundleId()))
                + ")";
    }
}
