package org.skep.command.support.value;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An entry for a container's hosts file: {@code NAME:ADDRESS} or {@code NAME=ADDRESS}.
 *
 * @param address empty when removing all entries for a name
 */
public record HostEntry(String name, String address) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*|host-gateway");

    public static HostEntry parse(String text) {
        HostEntry entry = parseWithOptionalAddress(text);
        if (!ADDRESS.matcher(entry.address).matches()) {
            throw ValueErrors.invalid(text, "a host", "use NAME:ADDRESS, such as db:10.0.0.5");
        }
        return entry;
    }

    /** Parses the value of {@code --host-rm}, in which the address is optional. */
    public static HostEntry parseWithOptionalAddress(String text) {
        int colon = text.indexOf(':');
        int equals = text.indexOf('=');
        int separator = equals >= 0 && (colon < 0 || equals < colon) ? equals : colon;
        String name = separator < 0 ? text : text.substring(0, separator);
        if (!NAME.matcher(name).matches()) {
            throw ValueErrors.invalid(text, "a host", "use NAME:ADDRESS, such as db:10.0.0.5");
        }
        String address = separator < 0 ? "" : text.substring(separator + 1);
        boolean bracketed = address.startsWith("[") && address.endsWith("]");
        return new HostEntry(name, bracketed ? address.substring(1, address.length() - 1) : address);
    }

    /** Returns the entry in hosts file format, which service specs also use. */
    public String toHostsLine() {
        return address + " " + name;
    }

    /**
     * Removes the names of the {@code removed} entries from lines in hosts file format, and drops lines that have no
     * name left.
     */
    public static List<String> without(List<String> lines, List<HostEntry> removed) {
        List<String> kept = new ArrayList<>();
        for (String line : lines) {
            List<String> words = new ArrayList<>(List.of(line.strip().split("\\s+")));
            String address = words.remove(0);
            words.removeIf(name -> removed.stream().anyMatch(entry -> entry.matches(address, name)));
            if (!words.isEmpty()) {
                kept.add(address + " " + String.join(" ", words));
            }
        }
        return kept;
    }

    private boolean matches(String entryAddress, String entryName) {
        return name.equals(entryName) && (address.isEmpty() || address.equals(entryAddress));
    }
}
