package org.skep.volume.nfs;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.mount.Origin;

/**
 * The validated options of an NFS volume.
 *
 * @param server a host name or an IP address
 * @param path the path that the server exports
 * @param mountOptions the values for {@code mount -o}
 * @param directType the file system type for a {@link KernelMounter}; empty to use {@code mount.nfs}
 */
record NfsOptions(String server, String path, List<String> mountOptions, Optional<String> directType) {

    private static final String SERVER = "server";
    private static final String PATH = "path";
    private static final String VERSION = "version";
    private static final String OPTIONS = "options";
    private static final String DIRECT = "direct";
    private static final Set<String> KNOWN_KEYS = Set.of(SERVER, PATH, VERSION, OPTIONS, DIRECT);
    private static final Set<String> VERSIONS = Set.of("3", "4", "4.0", "4.1", "4.2");

    private static final Pattern HOST_NAME =
            Pattern.compile("(?=.{1,254}$)\\w([\\w-]{0,61}\\w)?(\\.\\w([\\w-]{0,61}\\w)?)*\\.?");
    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}");
    private static final Pattern MOUNT_OPTION = Pattern.compile("[a-z_][a-z0-9_.]*(=[A-Za-z0-9_.:/-]+)?");
    private static final Pattern VERSION_OPTION = Pattern.compile("(nfs)?vers(=.*)?|v[34](\\.\\d)?");

    /** @throws SkepException if an option is missing or invalid */
    static NfsOptions of(Map<String, String> options) {
        for (String key : new TreeSet<>(options.keySet())) {
            if (!KNOWN_KEYS.contains(key)) {
                throw SkepException.user(
                        "VOLUME_OPTION_UNKNOWN",
                        "volume driver nfs has no option '" + key + "'",
                        "it takes server, path, version, options and direct");
            }
        }
        return new NfsOptions(
                server(required(options, SERVER)),
                path(required(options, PATH)),
                mountOptions(options),
                directType(options.getOrDefault(DIRECT, "false")));
    }

    private static Optional<String> directType(String value) {
        return switch (value) {
            case "false" -> Optional.empty();
            case "true" -> Optional.of("nfs");
            case "nfs4" -> Optional.of("nfs4");
            default -> throw invalid(DIRECT, value, "true, false or nfs4");
        };
    }

    boolean selectsVersion() {
        return mountOptions.stream().anyMatch(VERSION_OPTION.asMatchPredicate());
    }

    /** Returns the file system type, source and options to mount. */
    Origin origin() {
        return new Origin("nfs", source(), mountOptions, this::isMountedFrom);
    }

    /** The source argument for {@code mount}. */
    String source() {
        return (server.contains(":") ? "[" + server + "]" : server) + ":" + path;
    }

    /**
     * Whether a source in the mount table is this export. The kernel reports either the original path or the path as
     * normalized by the server, so the path is normalized before the comparison.
     */
    boolean isMountedFrom(String source) {
        int pathStart = source.indexOf(":/") + 1;
        return source().equals(source.substring(0, pathStart) + normalize(source.substring(pathStart)));
    }

    private static String required(Map<String, String> options, String key) {
        String value = options.getOrDefault(key, "");
        if (value.isBlank()) {
            throw SkepException.user(
                    "VOLUME_OPTION_MISSING",
                    "volume driver nfs needs the option '" + key + "'",
                    "-o server=HOST -o path=/EXPORT");
        }
        return value;
    }

    private static String server(String value) {
        boolean valid;
        if (value.contains(":")) {
            valid = isIpv6(value);
        } else if (DIGITS_AND_DOTS.matcher(value).matches()) {
            valid = IPV4.matcher(value).matches();
        } else {
            valid = HOST_NAME.matcher(value).matches();
        }
        if (!valid) {
            throw invalid(SERVER, value, "a host name or an IP address");
        }
        return value;
    }

    /** A value that contains a colon is parsed as an address, without a DNS lookup. */
    private static boolean isIpv6(String value) {
        try {
            return !value.startsWith("[") && InetAddress.getByName(value).getAddress().length == 16;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static String path(String value) {
        boolean hasControlCharacter = value.chars().anyMatch(c -> Character.isISOControl(c));
        if (!value.startsWith("/")
                || hasControlCharacter
                || List.of(value.split("/")).contains("..")) {
            throw invalid(PATH, value, "an absolute path on the server, such as /export/data");
        }
        return normalize(value);
    }

    /** Removes repeated and trailing slashes, and {@code .} segments. */
    private static String normalize(String path) {
        return Arrays.stream(path.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
    }

    private static List<String> mountOptions(Map<String, String> options) {
        List<String> mountOptions = new ArrayList<>();
        String version = options.getOrDefault(VERSION, "");
        if (!version.isEmpty()) {
            if (!VERSIONS.contains(version)) {
                throw invalid(VERSION, version, "3, 4, 4.0, 4.1 or 4.2");
            }
            mountOptions.add("vers=" + version);
        }
        String extra = options.getOrDefault(OPTIONS, "");
        if (!extra.isEmpty()) {
            for (String option : extra.replaceFirst("^,+", "").split(",+")) {
                if (!MOUNT_OPTION.matcher(option).matches()) {
                    throw invalid(OPTIONS, extra, "comma-separated options of mount.nfs, such as soft,timeo=50");
                }
                if (!version.isEmpty() && VERSION_OPTION.matcher(option).matches()) {
                    throw invalid(OPTIONS, extra, "the version is given twice");
                }
                // Drop bg, because a task must not start before its volume is mounted.
                if (!option.equals("bg")) {
                    mountOptions.add(option);
                }
            }
        }
        if (mountOptions.stream().noneMatch(option -> option.startsWith("retry="))) {
            // Fail immediately, so that the task reports the error and the swarm retries it.
            mountOptions.add("retry=0");
        }
        return List.copyOf(mountOptions);
    }

    private static SkepException invalid(String key, String value, String hint) {
        return SkepException.user(
                "VOLUME_OPTION_INVALID",
                "invalid " + key + " '" + value.replaceAll("\\p{Cntrl}", "?") + "' for volume driver nfs",
                hint);
    }
}
