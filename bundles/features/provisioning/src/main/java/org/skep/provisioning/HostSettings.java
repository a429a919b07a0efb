package org.skep.provisioning;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;

/** The values of {@code node create --setting}. {@code skepd} on the host validates the keys and the values. */
record HostSettings(List<String> settings) {

    private static final Pattern SETTING = Pattern.compile("([a-z][a-z-]*)=\\P{Cntrl}+");

    /** @throws SkepException {@code INVALID_ARGUMENT} */
    static HostSettings parse(List<String> settings, int hostCount) {
        for (String setting : settings) {
            Matcher matcher = SETTING.matcher(setting);
            if (!matcher.matches()) {
                throw invalid(
                        "'" + setting.replaceAll("\\p{Cntrl}", "?") + "'",
                        "use KEY=VALUE, such as ssh-addr=0.0.0.0:8022");
            }
            String key = matcher.group(1);
            if (key.equals("runtime")) {
                throw invalid(key, "use --runtime");
            }
            if (key.equals("state-dir")) {
                // An existing node would start without its identity and its volumes.
                throw invalid(key, "write state-dir into /opt/skep/etc/skep.conf on the host first");
            }
            if (key.equals("hostname") && hostCount > 1) {
                throw invalid(key, "each host needs its own name, so run the command once for each host");
            }
        }
        return new HostSettings(List.copyOf(settings));
    }

    /** Returns the lines for {@code skep.conf}. */
    String lines() {
        return settings.stream()
                .map(setting -> setting.replaceFirst("=", " = ") + "\n")
                .collect(Collectors.joining());
    }

    private static SkepException invalid(String setting, String hint) {
        return SkepException.user("INVALID_ARGUMENT", "cannot use --setting " + setting, hint);
    }
}
