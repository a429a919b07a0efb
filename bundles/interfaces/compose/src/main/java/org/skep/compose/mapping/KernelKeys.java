package org.skep.compose.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.ContainerLabels;
import org.skep.compose.schema.FileModeParser;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.NamedMapParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.ContainerSpec.Ulimit;
import org.skep.protocol.Privileges;
import org.skep.protocol.value.Capabilities;

/** The service keys for capabilities, kernel parameters, ulimits and security options. */
final class KernelKeys {

    private static final String SET_BY_ENGINE = "the host's Docker Engine determines this setting";
    private static final String NOT_SUPPORTED = "swarm tasks do not support it";

    private static final ScalarParser<Long> ULIMIT_VALUE = ScalarParser.number(-1, Long.MAX_VALUE);
    /** Marks a soft or hard limit that the file does not set. */
    private static final long UNSET = Long.MIN_VALUE;

    private static final ValueParser<Map<String, Ulimit>> ULIMITS = new NamedMapParser<>(new MappingParser<>(
            KeyTable.<Ulimit.Builder>of(
                    SchemaKey.of(
                            "soft",
                            ULIMIT_VALUE,
                            (limit, number) -> limit.setSoft(number),
                            "Soft limit; -1 is unlimited."),
                    SchemaKey.of(
                            "hard",
                            ULIMIT_VALUE,
                            (limit, number) -> limit.setHard(number),
                            "Hard limit; -1 is unlimited.")),
            () -> Ulimit.newBuilder().setSoft(UNSET).setHard(UNSET),
            KernelKeys::toUlimit,
            node -> MappingParser.mapping(
                    (Scalar) node, "soft", ((Scalar) node).text(), "hard", ((Scalar) node).text())));

    static final List<SchemaKey<ComposeServiceDraft>> ALL = List.of(
            SchemaKey.of(
                    "cap_add",
                    StringListParser.INSTANCE,
                    (service, names) ->
                            names.forEach(name -> service.container().addCapabilityAdd(Capabilities.parse(name))),
                    "Linux capabilities to add, or `ALL`."),
            SchemaKey.of(
                    "cap_drop",
                    StringListParser.INSTANCE,
                    (service, names) ->
                            names.forEach(name -> service.container().addCapabilityDrop(Capabilities.parse(name))),
                    "Linux capabilities to drop, or `ALL`."),
            SchemaKey.of(
                    "sysctls",
                    KeyValueParser.LABELS,
                    (service, sysctls) -> service.container().putAllSysctls(sysctls),
                    "Kernel parameters of the container."),
            SchemaKey.of(
                    "ulimits",
                    ULIMITS,
                    (service, limits) -> service.container().addAllUlimits(limits.values()),
                    "Process resource limits, such as `nofile`. Set each limit to one number, or set both `soft` and `hard`."),
            SchemaKey.of(
                    "oom_score_adj",
                    ScalarParser.number(-1000, 1000),
                    (service, score) -> service.container().setOomScoreAdj(score),
                    "Adjusts how likely the kernel is to kill the container when memory runs out."),
            SchemaKey.withPath(
                    "security_opt",
                    StringListParser.INSTANCE,
                    KernelKeys::applySecurityOptions,
                    "Security options. Skep accepts `no-new-privileges`, `seccomp=unconfined`, `apparmor=unconfined`, `label=disable`, and the defaults `seccomp=builtin` and `apparmor=docker-default`. Other profiles, other labels and `systempaths` are rejected."),
            SchemaKey.of(
                    "gpus",
                    DeviceRequestKeys.PARSER,
                    DeviceRequestKeys::addRequests,
                    "GPUs of the task's host: `all` or a list. Requires the admin role. The scheduler does not count GPUs, so"
                            + " select nodes with a constraint."),
            SchemaKey.unsupported("credential_spec", "it applies only to Windows"),
            SchemaKey.of(
                    "umask",
                    new FileModeParser(),
                    (service, mask) ->
                            service.container().putLabels(ContainerLabels.UMASK, "0" + Integer.toOctalString(mask)),
                    "Initial umask, such as `0027`. Requires Docker Engine 29.8."),
            SchemaKey.unsupported("cgroup_parent", SET_BY_ENGINE),
            SchemaKey.unsupported("runtime", SET_BY_ENGINE),
            SchemaKey.unsupported("storage_opt", SET_BY_ENGINE),
            SchemaKey.unsupported("use_api_socket", "mount `/var/run/docker.sock` instead"),
            SchemaKey.unsupported("blkio_config", NOT_SUPPORTED),
            SchemaKey.unsupported("oom_kill_disable", NOT_SUPPORTED));

    private KernelKeys() {}

    private static Optional<Ulimit> toUlimit(Ulimit.Builder limit, ValuePath where) {
        if (limit.getSoft() == UNSET || limit.getHard() == UNSET) {
            where.error("set both soft and hard, or one number for both");
            return Optional.empty();
        }
        return Optional.of(limit.setName(where.name()).build());
    }

    private static void applySecurityOptions(ComposeServiceDraft service, List<String> options, ValuePath where) {
        Privileges.Builder privileges = service.container().getPrivilegesBuilder();
        for (String option : options) {
            // The name and value may be separated by ":" or "=".
            switch (option.replaceFirst("[:=]", "=")) {
                case "no-new-privileges", "no-new-privileges=true" -> privileges.setNoNewPrivileges(true);
                case "no-new-privileges=false" -> privileges.setNoNewPrivileges(false);
                case "seccomp=unconfined" ->
                    privileges.getSeccompBuilder().setMode(Privileges.SeccompOpts.SeccompMode.UNCONFINED);
                case "apparmor=unconfined" ->
                    privileges.getApparmorBuilder().setMode(Privileges.AppArmorOpts.AppArmorMode.DISABLED);
                case "apparmor=docker-default" -> privileges.clearApparmor();
                case "seccomp=builtin" -> privileges.clearSeccomp();
                case "label=disable" -> privileges.getSelinuxContextBuilder().setDisable(true);
                default ->
                    where.error(ProblemCollector.quote(option)
                            + " is not supported: use no-new-privileges, seccomp=unconfined,"
                            + " apparmor=unconfined or label=disable");
            }
        }
    }
}
