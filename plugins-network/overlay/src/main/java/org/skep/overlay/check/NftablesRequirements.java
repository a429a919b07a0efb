package org.skep.overlay.check;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.overlay.host.HostSystem;

/** Dry-runs the kinds of nftables rules that overlay networks use, and finds the cause of a failure. */
record NftablesRequirements(HostSystem host) {

    /** The errors for a missing feature, as opposed to a missing privilege or a syntax error. */
    private static final Pattern UNSUPPORTED = Pattern.compile("No such file or directory|not supported");

    private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
    private static final String FILTER = "type filter hook prerouting priority -300; ";
    private static final String NAT = "type nat hook postrouting priority 95; ";

    private static final Probe NF_TABLES = new Probe("module nf_tables", FILTER, List.of());
    private static final Probe NFT_CT = new Probe("module nft_ct", FILTER + "ct direction reply;", List.of(NF_TABLES));
    private static final Probe NFT_NAT = new Probe("module nft_nat", NAT + "snat to 192.0.2.1;", List.of(NF_TABLES));

    /** Each probe comes after its prerequisites. */
    private static final List<Probe> PROBES = List.of(
            NF_TABLES,
            NFT_CT,
            NFT_NAT,
            new Probe("module nft_masq", NAT + "masquerade;", List.of(NFT_NAT)),
            new Probe("module nft_numgen", FILTER + "numgen inc mod 2 0;", List.of(NF_TABLES)),
            new Probe("module nft_fib_ipv4", FILTER + "fib daddr type local;", List.of(NF_TABLES)),
            new Probe("module nft_reject_ipv4", "type filter hook input priority -5; reject;", List.of(NF_TABLES)),
            new Probe("option CONFIG_NF_CONNTRACK_MARK", FILTER + "ct mark 0;", List.of(NFT_CT)),
            new Probe("option CONFIG_NF_CONNTRACK_ZONES", FILTER + "ct original zone set 53;", List.of(NFT_CT)));

    /** The syntax that old versions of nft lack. */
    private static final String RECENT_SYNTAX = """
            map zones { typeof ether saddr : ct zone; }
            chain early {
              type filter hook prerouting priority -300;
              ct original zone set ether saddr map @zones
            }
            chain pre {
              type nat hook prerouting priority -105;
              meta l4proto tcp dnat ip addr . port to numgen inc mod 1 map { 0 : 192.0.2.1 . 80 }
            }
            """;

    /** A chain that requires one kernel feature in addition to the features of the prerequisites. */
    private record Probe(String feature, String body, List<Probe> prerequisites) {
        String chain() {
            return "chain probe" + PROBES.indexOf(this) + " { " + body + " }\n";
        }
    }

    /** Returns one message per unmet requirement. A host that meets all requirements runs nft only once. */
    List<String> findMissing() throws InterruptedException {
        Optional<String> failure =
                dryRun(PROBES.stream().map(Probe::chain).collect(Collectors.joining()) + RECENT_SYNTAX);
        if (failure.isEmpty()) {
            return List.of();
        }
        List<String> unmet = new ArrayList<>();
        checkVersion("nftables", "0.9.8", host.run("", "nft", "--version")).ifPresent(unmet::add);
        host.read(Path.of("/proc/sys/kernel/osrelease"))
                .flatMap(release -> checkVersion("Linux", "5.4", release))
                .ifPresent(unmet::add);
        List<Probe> passed = new ArrayList<>();
        for (Probe probe : PROBES) {
            if (passed.containsAll(probe.prerequisites())) {
                Optional<String> error = dryRun(probe.chain());
                if (error.isEmpty()) {
                    passed.add(probe);
                } else if (UNSUPPORTED.matcher(error.get()).find()) {
                    unmet.add("the kernel has no " + probe.feature());
                }
            }
        }
        return unmet.isEmpty() ? List.of("nftables rejects the required rules (" + failure.get() + ")") : unmet;
    }

    private static Optional<String> checkVersion(String name, String minimum, String text) {
        return VERSION.matcher(text)
                .results()
                .findFirst()
                .map(found -> Version.parse(found.group()))
                .filter(version -> version.compareTo(Version.parse(minimum)) < 0)
                .map(version -> name + " " + version + " is too old (" + minimum + " or later is required)");
    }

    /** Returns the error, if any. */
    private Optional<String> dryRun(String declarations) throws InterruptedException {
        try {
            host.run("table ip skep_trial {\n" + declarations + "}\n", "nft", "-c", "-f", "-");
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(e.getMessage());
        }
    }
}
