package org.skep.volume.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.api.SkepException;

/**
 * The options of Docker's {@code local} volume driver, which correspond to those of {@code mount}.
 *
 * @param type the file system type; empty for a plain directory
 * @param device the mount source
 * @param options the values for {@code mount -o}
 */
record LocalOptions(String type, String device, List<String> options) {

    private static final String TYPE = "type";
    private static final String DEVICE = "device";
    private static final String OPTIONS = "o";
    private static final Set<String> KNOWN = Set.of(TYPE, DEVICE, OPTIONS);

    static LocalOptions of(Map<String, String> options) {
        for (String key : new TreeSet<>(options.keySet())) {
            if (!KNOWN.contains(key)) {
                throw SkepException.user(
                        "VOLUME_OPTION_UNKNOWN",
                        "volume driver local has no option '" + key + "'",
                        "it takes type, o and device, or none at all");
            }
        }
        String optionList = options.getOrDefault(OPTIONS, "");
        List<String> mountOptions = optionList.isEmpty() ? List.of() : List.of(optionList.split(",", -1));
        String type = options.getOrDefault(TYPE, mountOptions.contains("bind") ? "none" : "");
        if (type.isEmpty() && !options.isEmpty()) {
            throw SkepException.user(
                    "VOLUME_OPTION_MISSING",
                    "volume driver local needs the option 'type' beside '" + new TreeSet<>(options.keySet()).first()
                            + "'",
                    "use type=nfs, type=tmpfs, or type=none for an existing directory");
        }
        return new LocalOptions(type, options.getOrDefault(DEVICE, ""), mountOptions);
    }

    /** @return the value of the mount option {@code KEY=VALUE}, or empty if the option is absent */
    Optional<String> value(String key) {
        return options.stream()
                .filter(option -> option.startsWith(key + "="))
                .map(option -> option.substring(key.length() + 1))
                .findFirst();
    }

    List<String> without(String key) {
        List<String> others = new ArrayList<>(options);
        others.removeIf(option -> option.startsWith(key + "="));
        return others;
    }

    static SkepException invalid(String key, String value, String hint) {
        return SkepException.user(
                "VOLUME_OPTION_INVALID",
                "invalid " + key + " '" + value.replaceAll("\\p{Cntrl}", "?") + "' for volume driver local",
                hint);
    }
}
