package org.skep.itests.differential;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.skep.itests.hosts.VirtualHost;

/** A setting of the engine or the host that tasks must get from both orchestrators. */
enum HostSetting {
    DNS("\"dns\": [\"PEER\"]"),
    DNS_SEARCH("\"dns-search\": [\"engine.test\"]"),
    DNS_OPTIONS("\"dns-opts\": [\"timeout:2\", \"ndots:2\"]"),
    MTU("\"mtu\": 1400"),
    ADDRESS_POOLS("\"default-address-pools\": [{\"base\": \"10.90.0.0/16\", \"size\": 24}]"),
    ULIMITS("\"default-ulimits\": {\"nofile\": {\"Name\": \"nofile\", \"Soft\": 900, \"Hard\": 950}}"),
    LOG_DRIVER("\"log-driver\": \"local\""),
    NO_ICC("\"icc\": false"),
    NO_USERLAND_PROXY("\"userland-proxy\": false"),
    USERNS_REMAP("\"userns-remap\": \"nobody:nogroup\""),
    NO_NEW_PRIVILEGES("\"no-new-privileges\": true"),
    LABELS("\"labels\": [\"disk=ssd\"]"),
    // The script host-setup applies the remaining settings.
    LOOPBACK_RESOLVER(""),
    SEARCH_DOMAIN(""),
    RESOLVER_OPTIONS(""),
    FIREWALL_RULE("");

    private final String engineOption;

    HostSetting(String engineOption) {
        this.engineOption = engineOption;
    }

    /** @param peer runs the name server of the setting {@link #DNS} */
    static void apply(List<HostSetting> settings, VirtualHost host, VirtualHost peer) {
        runScript(host, "resolver", settings);
        host.engine()
                .reconfigure(settings.stream()
                        .map(setting -> setting.engineOption.replace("PEER", peer.address()))
                        .filter(option -> !option.isEmpty())
                        .toList());
        runScript(host, "plugin", settings);
    }

    /** Appends the rule while the tasks run, because a rule must apply whenever it is added. */
    static void applyFirewallRule(List<HostSetting> settings, VirtualHost host) {
        runScript(host, "firewall", settings);
    }

    static void runScript(VirtualHost host, String step, List<HostSetting> settings) {
        host.run(
                        TestResources.read("host-setup").getBytes(StandardCharsets.UTF_8),
                        Duration.ofMinutes(1),
                        Stream.concat(
                                        Stream.of("sh", "-s", step, host.address()),
                                        settings.stream().map(Enum::name))
                                .toList())
                .expectSuccess();
    }
}
