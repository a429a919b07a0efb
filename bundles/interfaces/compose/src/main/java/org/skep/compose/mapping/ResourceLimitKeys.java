package org.skep.compose.mapping;

import com.google.protobuf.Int64Value;
import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.tree.YamlNode;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.GenericResource;
import org.skep.protocol.value.ByteSize;

/** The keys of {@code deploy.resources}, and their equivalents from file format version 2. */
final class ResourceLimitKeys {

    private static final long MAX_PIDS = Integer.MAX_VALUE;
    private static final String USE_CPUS = "set a `cpus` limit instead";

    private static final KeyTable<DiscreteGenericResource.Builder> DISCRETE =
            KeyTable.<DiscreteGenericResource.Builder>of(
                    SchemaKey.of(
                            "kind",
                            ScalarParser.STRING,
                            (resource, kind) -> resource.setKind(kind),
                            "Resource name that nodes advertise, such as `gpu`."),
                    SchemaKey.of(
                            "value",
                            ScalarParser.number(1, Long.MAX_VALUE),
                            (resource, number) -> resource.setValue(number),
                            "Number of units."));

    private static final ValueParser<List<GenericResource>> GENERIC = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<GenericResource.Builder>of(SchemaKey.of(
                            "discrete_resource_spec",
                            DISCRETE,
                            (resource, applier) -> applier.accept(resource.getDiscreteResourceSpecBuilder()),
                            "")),
                    GenericResource::newBuilder,
                    (resource, where) -> Optional.of(resource.build())),
            YamlNode::position);

    private static final KeyTable<ComposeServiceDraft> LIMITS = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.of(
                    "cpus",
                    ScalarParser.CPUS,
                    (service, cpus) -> service.limits().setNanoCpus(cpus),
                    "CPU limit, such as `0.5`."),
            SchemaKey.of(
                    "memory",
                    ScalarParser.SIZE,
                    (service, bytes) -> service.limits().setMemoryBytes(bytes),
                    "Memory limit, such as `512m`."),
            SchemaKey.of(
                    "pids",
                    ScalarParser.number(0, MAX_PIDS),
                    (service, max) -> service.container().setPidsLimit(max),
                    "Maximum number of processes."));

    private static final KeyTable<ComposeServiceDraft> RESERVATIONS = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.of(
                    "cpus",
                    ScalarParser.CPUS,
                    (service, cpus) -> service.reservations().setNanoCpus(cpus),
                    "CPUs to reserve, such as `0.5`."),
            SchemaKey.of(
                    "memory",
                    ScalarParser.SIZE,
                    (service, bytes) -> service.reservations().setMemoryBytes(bytes),
                    "Memory to reserve, such as `512m`."),
            SchemaKey.of(
                    "generic_resources",
                    GENERIC,
                    (service, resources) -> service.reservations().addAllGeneric(resources),
                    "User-defined node resources to reserve."),
            SchemaKey.of("devices", DeviceRequestKeys.PARSER, DeviceRequestKeys::addRequests, "Same as `gpus`."));

    static final KeyTable<ComposeServiceDraft> KEYS = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.group("limits", LIMITS, ""), SchemaKey.group("reservations", RESERVATIONS, ""));

    /** Service-level keys from version 2. The {@code deploy} section is applied later and overrides them. */
    static final List<SchemaKey<ComposeServiceDraft>> LEGACY = List.of(
            SchemaKey.of(
                    "cpus",
                    ScalarParser.CPUS,
                    (service, cpus) -> service.limits().setNanoCpus(cpus),
                    "Same as `deploy.resources.limits.cpus`."),
            SchemaKey.of(
                    "mem_limit",
                    ScalarParser.SIZE,
                    (service, bytes) -> service.limits().setMemoryBytes(bytes),
                    "Same as `deploy.resources.limits.memory`."),
            SchemaKey.of(
                    "mem_reservation",
                    ScalarParser.SIZE,
                    (service, bytes) -> service.reservations().setMemoryBytes(bytes),
                    "Same as `deploy.resources.reservations.memory`."),
            SchemaKey.of(
                    "memswap_limit",
                    ScalarParser.of(ResourceLimitKeys::parseSwapLimit),
                    ComposeServiceDraft::memoryWithSwap,
                    "Limit for memory plus swap; -1 is unlimited."),
            SchemaKey.of(
                    "mem_swappiness",
                    ScalarParser.number(0, 100),
                    (service, swappiness) -> service.resources().setMemorySwappiness(Int64Value.of(swappiness)),
                    "Tendency of the kernel to swap, from 0 to 100."),
            SchemaKey.of(
                    "pids_limit",
                    ScalarParser.number(-1, MAX_PIDS),
                    (service, max) -> service.container().setPidsLimit(Math.max(0, max)),
                    "Same as `deploy.resources.limits.pids`."),
            SchemaKey.of(
                    "scale",
                    ScalarParser.number(0, Integer.MAX_VALUE),
                    ComposeServiceDraft::replicas,
                    "Same as `deploy.replicas`."),
            SchemaKey.of(
                    "restart",
                    ScalarParser.of(RestartKeys::parse),
                    (service, policy) -> service.task().setRestart(policy),
                    "`no`, `always`, `unless-stopped` or `on-failure:3`. `deploy.restart_policy` takes precedence."),
            SchemaKey.unsupported("cpu_shares", USE_CPUS),
            SchemaKey.unsupported("cpu_quota", USE_CPUS),
            SchemaKey.unsupported("cpu_period", USE_CPUS),
            SchemaKey.unsupported("cpu_count", USE_CPUS),
            SchemaKey.unsupported("cpu_percent", USE_CPUS),
            SchemaKey.unsupported("cpu_rt_runtime", USE_CPUS),
            SchemaKey.unsupported("cpu_rt_period", USE_CPUS),
            SchemaKey.unsupported("cpuset", USE_CPUS));

    private ResourceLimitKeys() {}

    private static long parseSwapLimit(String text) {
        return text.equals("-1") ? -1 : ByteSize.parse(text);
    }
}
