package org.skep.command.support.field;

import java.util.List;
import org.skep.command.support.value.GenericResourceOption;
import org.skep.command.support.value.NumberParser;
import org.skep.docker.json.TaskFields;
import org.skep.protocol.GenericResource;
import org.skep.protocol.value.ByteSize;

/** The service settings for resource limits and reservations. */
final class ResourceFields {

    private static final FlagType<GenericResource> GENERIC =
            FlagType.of("KIND=NUMBER", GenericResourceOption::parse).withFormatter(GenericResourceOption::print);

    static final List<ServiceSetting<?>> ALL = List.of(
            ServiceSetting.of(TaskFields.CPU_LIMIT, FlagType.CPUS).label("CPU").flag("--limit-cpu", "Limit CPUs"),
            ServiceSetting.of(TaskFields.MEMORY_LIMIT, FlagType.BYTES)
                    .label("Memory")
                    .flag(ServiceFlag.single(
                            "--limit-memory", "Limit memory", FlagType.BYTES, ResourceFields::limitMemory)),
            ServiceSetting.of(TaskFields.PROCESS_LIMIT, FlagType.of("N", NumberParser::processes))
                    .label("PIDs")
                    .flag("--limit-pids", "Limit the number of processes (default 0, unlimited)"),
            ServiceSetting.of(TaskFields.CPU_RESERVATION, FlagType.CPUS)
                    .label("CPU")
                    .flag("--reserve-cpu", "Reserve CPUs"),
            ServiceSetting.of(TaskFields.MEMORY_RESERVATION, FlagType.BYTES)
                    .label("Memory")
                    .flag("--reserve-memory", "Reserve memory"),
            ServiceSetting.of(TaskFields.GENERIC_RESERVATIONS, GENERIC.list())
                    .label(
                            "Generic",
                            resources -> String.join(
                                    ", ",
                                    resources.stream()
                                            .map(GenericResourceOption::print)
                                            .toList()))
                    .flags(
                            "--generic-resource",
                            "User-defined resources to reserve, such as gpu=2",
                            GENERIC,
                            (resources, added) ->
                                    CollectionEdits.replacing(resources, GenericResourceOption::kind, added),
                            FlagType.text("KIND"),
                            (resources, kinds) ->
                                    CollectionEdits.without(resources, GenericResourceOption::kind, kinds)),
            ServiceSetting.of(TaskFields.SWAP, FlagType.of("BYTES", ByteSize::parseSwap))
                    .label("MemorySwap", bytes -> bytes < 0 ? "unlimited" : ByteSize.print(bytes))
                    .flag("--memory-swap", "Swap allowed in addition to the memory limit (-1 for unlimited)"),
            ServiceSetting.of(TaskFields.SWAPPINESS, FlagType.of("N", NumberParser::swappiness))
                    .flag("--memory-swappiness", "Memory swappiness (0 to 100, or -1 for the system default)"));

    private ResourceFields() {}

    /** Swap is defined in addition to the memory limit, so removing the limit also clears the swap setting. */
    private static void limitMemory(ServiceDraft draft, long bytes) {
        draft.resources().getLimitsBuilder().setMemoryBytes(bytes);
        if (bytes == 0) {
            draft.resources().clearSwapBytes();
        }
    }
}
