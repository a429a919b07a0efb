package org.skep.launcher;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The daemon's settings. Each has the same name on the command line and in {@code etc/skep.conf}. */
enum SettingKey {
    STATE_DIR("state-dir", "DIR", "State directory (default: /var/lib/skep for root, else ~/.local/state/skep)"),
    HOSTNAME("hostname", "NAME", "Name of this node (default: the host name)"),
    SSH_ADDR("ssh-addr", "HOST:PORT", "Listen address for the SSH shell (default: 127.0.0.1:8022)"),
    UI_ADDR("ui-addr", "HOST:PORT", "Listen address for the dashboard that 'skep ui' opens (default: 127.0.0.1:8023)"),
    PUBLISH_ADDR(
            "publish-addr",
            "IP",
            "Loopback address to which published ports and routes are limited, for several nodes on one machine;"
                    + " disables overlay networks (default: all addresses)"),
    API_ADDR(
            "api-addr",
            "URL",
            "Docker API endpoint in addition to docker.sock in the state directory:"
                    + " unix:///PATH, or tcp://HOST:PORT for TLS with user certificates; repeatable"),
    API_GROUP(
            "api-group",
            "[USER:]GROUP",
            "Owner of the API sockets; group members are admins (default: skepd's user and group)"),
    RUNTIME(
            "runtime",
            "RUNTIME",
            "Task runtime: auto, docker or process (default: auto, which keeps the previous runtime"
                    + " and uses docker on a new node)"),
    DOCKER_HOST(
            "docker-host", "URL", "Docker Engine address: unix:///PATH or tcp://HOST:PORT (default: the local socket)"),
    LABEL("label", "KEY=VALUE", "Engine label for this node; repeatable"),
    GENERIC_RESOURCE(
            "generic-resource",
            "KIND=NAME|AMOUNT",
            "Generic resource that this node offers: a named resource or an amount; repeatable"),
    LOG_LEVEL("log-level", "LEVEL", "Log level: error, warn, info, debug or trace (default: info)"),
    UPGRADE_KEY("upgrade-key", "FILE", "Public key that upgrade archives must be signed with"),
    REBOOT_COMMAND(
            "reboot-command",
            "COMMAND",
            "Shell command with which 'node reboot' reboots this host (default: shutdown -r now)"),
    MAVEN_REPOSITORY("maven-repository", "URL", "Maven repository for 'plugin install mvn:...'"),
    BACKUP_DIR("backup-dir", "DIR", "Directory for scheduled swarm backups, written while this node is a manager"),
    BACKUP_PASSPHRASE_FILE(
            "backup-passphrase-file", "FILE", "File whose first line is the passphrase for scheduled backups"),
    BACKUP_INTERVAL("backup-interval", "TIME", "Time between backups, such as 30m, 12h or 7d (default: 1d)"),
    BACKUP_KEEP("backup-keep", "NUMBER", "Number of backups to keep (default: 7)");

    private final String keyName;
    private final String valueLabel;
    private final String description;

    /** @param valueLabel the placeholder for the value in the help */
    SettingKey(String keyName, String valueLabel, String description) {
        this.keyName = keyName;
        this.valueLabel = valueLabel;
        this.description = description;
    }

    String keyName() {
        return keyName;
    }

    String flag() {
        return "--" + keyName;
    }

    String valueLabel() {
        return valueLabel;
    }

    String description() {
        return description;
    }

    /** Returns whether repeated values accumulate. */
    boolean isRepeatable() {
        return this == LABEL || this == GENERIC_RESOURCE || this == API_ADDR;
    }

    static SettingKey of(String keyName) {
        return Arrays.stream(values())
                .filter(key -> key.keyName.equals(keyName))
                .findFirst()
                .orElseThrow(() -> StartException.usage("unknown key '" + keyName + "' (known keys: " + names() + ")"));
    }

    private static String names() {
        return Arrays.stream(values()).map(SettingKey::keyName).collect(Collectors.joining(", "));
    }
}
