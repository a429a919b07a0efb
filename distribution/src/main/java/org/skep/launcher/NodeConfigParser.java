package org.skep.launcher;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeConfig.ApiEndpoints;
import org.skep.api.node.NodeConfig.Backups;
import org.skep.api.node.NodeConfig.LogLevel;
import org.skep.api.node.NodeConfig.RuntimeChoice;
import org.skep.api.text.Durations;
import org.skep.daemon.Daemon;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.RebootCommand;

/** Validates the settings and converts them to a {@link NodeConfig}. All values are validated here. */
final class NodeConfigParser {

    private static final String DEFAULT_SSH_ADDR = "127.0.0.1:8022";
    private static final String DEFAULT_UI_ADDR = "127.0.0.1:8023";
    private static final String UNIX_SCHEME = "unix://";
    private static final String TCP_SCHEME = "tcp://";
    private static final String HOSTNAME_PATTERN = "[A-Za-z0-9]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9])?";

    private final Map<SettingKey, DaemonSetting> nonRepeatableSettings = new EnumMap<>(SettingKey.class);
    private final Map<String, String> labels = new LinkedHashMap<>();
    private final GenericResourceParser resources = new GenericResourceParser();
    private final List<Path> apiSockets = new ArrayList<>();
    private final List<InetSocketAddress> apiAddresses = new ArrayList<>();

    private NodeConfigParser(List<DaemonSetting> settings) {
        for (DaemonSetting setting : settings) {
            switch (setting.key()) {
                case LABEL -> addLabel(setting);
                case GENERIC_RESOURCE -> resources.add(setting);
                case API_ADDR -> addApiAddress(setting);
                default -> nonRepeatableSettings.put(setting.key(), setting);
            }
        }
    }

    /**
     * Validates the settings and adds the defaults.
     *
     * @param settings later settings override earlier ones
     */
    static NodeConfig of(String version, List<DaemonSetting> settings) {
        NodeConfigParser parser = new NodeConfigParser(settings);
        NodeConfig config = new NodeConfig(
                version,
                parser.get(SettingKey.STATE_DIR, NodeConfigParser::path).orElseGet(NodeConfigParser::defaultStateDir),
                parser.get(SettingKey.HOSTNAME, NodeConfigParser::hostname).orElseGet(NodeConfigParser::localHostname),
                parser.get(SettingKey.SSH_ADDR, NodeConfigParser::address)
                        .orElseGet(() -> address(DaemonSetting.flag(SettingKey.SSH_ADDR, DEFAULT_SSH_ADDR))),
                parser.get(SettingKey.RUNTIME, setting -> oneOf(RuntimeChoice.class, setting))
                        .orElse(RuntimeChoice.AUTO),
                parser.get(SettingKey.DOCKER_HOST, NodeConfigParser::dockerHost),
                parser.labels,
                parser.get(SettingKey.LOG_LEVEL, setting -> oneOf(LogLevel.class, setting))
                        .orElse(LogLevel.INFO),
                parser.resources.all(),
                parser.get(SettingKey.UI_ADDR, NodeConfigParser::loopback)
                        .orElseGet(() -> loopback(DaemonSetting.flag(SettingKey.UI_ADDR, DEFAULT_UI_ADDR))),
                new ApiEndpoints(
                        parser.apiSockets, parser.apiAddresses, parser.get(SettingKey.API_GROUP, DaemonSetting::value)),
                parser.backups(),
                parser.get(SettingKey.PUBLISH_ADDR, NodeConfigParser::loopbackIp));
        Optional.ofNullable(parser.nonRepeatableSettings.get(SettingKey.DOCKER_HOST))
                .ifPresent(engine -> checkEngine(engine, config));
        return config;
    }

    /** Returns the key that upgrade archives must be signed with, or empty if no signature is required. */
    static Optional<ReleaseKey> releaseKey(List<DaemonSetting> settings) {
        return new NodeConfigParser(settings)
                .get(SettingKey.UPGRADE_KEY, setting -> ReleaseKey.read(setting, path(setting)));
    }

    static MavenRepository mavenRepository(List<DaemonSetting> settings) {
        return new MavenRepository(new NodeConfigParser(settings).get(SettingKey.MAVEN_REPOSITORY, setting -> {
            if (!setting.value().matches("https?://[\\w.:-]+(/[\\w./~-]*)?")) {
                throw StartException.usage(
                        setting.origin() + ": expected an HTTP or HTTPS URL without a login or a query");
            }
            return URI.create(setting.value());
        }));
    }

    static RebootCommand rebootCommand(List<DaemonSetting> settings) {
        return new RebootCommand(new NodeConfigParser(settings)
                .get(SettingKey.REBOOT_COMMAND, DaemonSetting::value)
                .orElse("shutdown -r now"));
    }

    /**
     * Rejects a {@code docker-host} that is one of Skep's API sockets, because Skep would forward container requests to
     * itself.
     */
    private static void checkEngine(DaemonSetting dockerHost, NodeConfig config) {
        // apiEndpoints() holds the Docker API endpoints from the api-addr setting.
        boolean isOwnSocket = Stream.concat(
                        Stream.of(config.stateDir().resolve("docker.sock")), config.apiEndpoints().sockets().stream())
                .anyMatch(socket -> dockerHost.value().equals(UNIX_SCHEME + socket));
        if (isOwnSocket) {
            throw dockerHost.invalid("is Skep's own API, not a Docker Engine");
        }
    }

    private Optional<Backups> backups() {
        Optional<Path> passphraseFile = get(SettingKey.BACKUP_PASSPHRASE_FILE, NodeConfigParser::path);
        return get(
                SettingKey.BACKUP_DIR,
                setting -> new Backups(
                        path(setting),
                        passphraseFile.orElseThrow(() -> setting.invalid("also requires backup-passphrase-file")),
                        get(SettingKey.BACKUP_INTERVAL, NodeConfigParser::interval)
                                .orElse(Duration.ofDays(1)),
                        get(SettingKey.BACKUP_KEEP, NodeConfigParser::count).orElse(7)));
    }

    private static Duration interval(DaemonSetting setting) {
        return Durations.tryParse(setting.value())
                .filter(interval -> interval.toMinutes() > 0)
                .orElseThrow(() -> setting.invalid("is not a duration such as 30m, 12h or 7d, of at least one minute"));
    }

    private static int count(DaemonSetting setting) {
        if (!setting.value().matches("[1-9][0-9]{0,3}")) {
            throw setting.invalid("is not a number from 1 to 9999");
        }
        return Integer.parseInt(setting.value());
    }

    private <T> Optional<T> get(SettingKey key, Function<DaemonSetting, T> parse) {
        return Optional.ofNullable(nonRepeatableSettings.get(key)).map(setting -> {
            if (setting.value().isEmpty()) {
                throw setting.invalid("is empty");
            }
            return parse.apply(setting);
        });
    }

    private void addLabel(DaemonSetting setting) {
        int equals = setting.value().indexOf('=');
        String name = equals < 0 ? "" : setting.value().substring(0, equals);
        if (name.isBlank() || !name.equals(name.strip())) {
            throw setting.invalid("is not of the form key=value");
        }
        labels.put(name, setting.value().substring(equals + 1));
    }

    private void addApiAddress(DaemonSetting setting) {
        String url = setting.value();
        if (url.startsWith(UNIX_SCHEME + "/")) {
            apiSockets.add(path(setting.withValue(url.substring(UNIX_SCHEME.length()))));
        } else if (url.startsWith(TCP_SCHEME)) {
            apiAddresses.add(address(setting.withValue(url.substring(TCP_SCHEME.length()))));
        } else {
            throw setting.invalid("is not of the form unix:///PATH or tcp://HOST:PORT");
        }
    }

    private static Path path(DaemonSetting setting) {
        if (setting.value().startsWith("~")) {
            throw setting.invalid("starts with '~', which only a shell expands: use an absolute path");
        }
        try {
            Path path = Path.of(setting.value());
            if (!path.isAbsolute() && !setting.isFlag()) {
                // Reject a relative path in the file, because the daemon and the client may have different working
                // directories.
                throw setting.invalid("is not an absolute path");
            }
            return path.toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw setting.invalid("is not a path");
        }
    }

    private static String hostname(DaemonSetting setting) {
        if (!setting.value().matches(HOSTNAME_PATTERN)) {
            throw setting.invalid("is not a host name (letters, digits, '.', '-' and '_')");
        }
        return setting.value();
    }

    private static InetSocketAddress address(DaemonSetting setting) {
        String text = setting.value();
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (colon < 0 || (host.contains(":") && !bracketed)) {
            throw setting.invalid("is not of the form HOST:PORT");
        }
        int port = port(setting, text.substring(colon + 1));
        if (host.isEmpty()) {
            return new InetSocketAddress(port);
        }
        InetSocketAddress address =
                new InetSocketAddress(bracketed ? host.substring(1, host.length() - 1) : host, port);
        if (address.isUnresolved()) {
            // Report a temporary error, because DNS may become available only after the daemon has started.
            throw setting.temporarilyInvalid("names an unknown host");
        }
        return address;
    }

    /** The dashboard has no TLS, so it may only listen on loopback. */
    private static InetSocketAddress loopback(DaemonSetting setting) {
        InetSocketAddress address = address(setting);
        if (!address.getAddress().isLoopbackAddress()) {
            throw setting.invalid("is not a loopback address, and the dashboard has no TLS:"
                    + " use 127.0.0.1, and connect with ssh -L");
        }
        return address;
    }

    private static String loopbackIp(DaemonSetting setting) {
        if (!setting.value().matches("127(\\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}")) {
            throw setting.invalid("is not an IPv4 loopback address, such as 127.0.0.2");
        }
        return setting.value();
    }

    private static int port(DaemonSetting setting, String text) {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > 65535) {
            throw setting.invalid("has no port between 0 and 65535");
        }
        return Integer.parseInt(text);
    }

    private static String dockerHost(DaemonSetting setting) {
        try {
            URI uri = new URI(setting.value());
            boolean unix = "unix".equals(uri.getScheme())
                    && uri.getHost() == null
                    && uri.getPath() != null
                    && uri.getPath().startsWith("/");
            boolean tcp = "tcp".equals(uri.getScheme()) && uri.getHost() != null;
            if (unix || tcp) {
                return setting.value();
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other invalid format.
        }
        throw setting.invalid("is not of the form unix:///PATH or tcp://HOST:PORT");
    }

    private static <E extends Enum<E>> E oneOf(Class<E> type, DaemonSetting setting) {
        List<String> names = Arrays.stream(type.getEnumConstants())
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        int index = names.indexOf(setting.value().toLowerCase(Locale.ROOT));
        if (index < 0) {
            throw setting.invalid("is not one of " + names.stream().collect(Collectors.joining(", ")));
        }
        return type.getEnumConstants()[index];
    }

    private static Path defaultStateDir() {
        return "root".equals(System.getProperty("user.name"))
                ? Daemon.ROOT_STATE_DIR
                : Path.of(System.getProperty("user.home"), ".local", "state", "skep");
    }

    private static String localHostname() {
        try {
            // Read it from the kernel, because a DNS lookup may take seconds.
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }
}
