package org.skep.command.support.field;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.protocol.ServiceSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * All service settings that users can change. Flags, help, completion, {@code --pretty} output and history are derived
 * from this list.
 */
public final class ServiceFields {

    static final List<ServiceSetting<?>> ALL = Stream.of(
                    ContainerRunFields.ALL,
                    MountFields.ALL,
                    FileFields.ALL,
                    HealthFields.ALL,
                    ContainerRunFields.ROLLOUT,
                    PlacementFields.ALL,
                    NetworkFields.ALL,
                    ResourceFields.ALL,
                    KernelFields.ALL,
                    RestartFields.ALL,
                    UpdateFields.ALL)
            .<ServiceSetting<?>>flatMap(List::stream)
            .toList();

    /** Docker flags that Skep does not support. */
    private static final Map<ServiceOperation, String[]> UNSUPPORTED_FLAGS = Map.of(
            ServiceOperation.CREATE, new String[] {"--credential-spec"},
            ServiceOperation.UPDATE, new String[] {"--credential-spec"});

    private ServiceFields() {}

    /** Adds the flags of an operation to its command. */
    public static void declare(CommandSpec command, ServiceOperation operation, FlagCandidates completions) {
        // As in Docker, the last value of a repeated flag wins.
        command.parser().overwrittenOptionsAllowed(true);
        flags(operation).forEach(flag -> command.addOption(flag.option().apply(completions)));
        UnsupportedFlags.add(command, /* takeValue= */ true, UNSUPPORTED_FLAGS.get(operation));
    }

    /** Rejects flags that conflict, are unsupported, or do not apply to the new service's mode. */
    public static void checkCreate(ParsedFlags parsed, boolean defaultsToJob) {
        checkFlags(parsed, ServiceOperation.CREATE);
        checkMode(parsed, PlacementFields.mode(parsed, defaultsToJob));
        ContainerRunFields.check(parsed, /* hasDriver= */ false);
    }

    /** Rejects flags that conflict or are unsupported. Runs before the service is looked up. */
    public static void checkUpdate(ParsedFlags parsed) {
        checkFlags(parsed, ServiceOperation.UPDATE);
    }

    /** Rejects flags that do not apply to the existing service. */
    public static void checkUpdate(ParsedFlags parsed, ServiceSpec current) {
        checkMode(parsed, PlacementFields.Mode.of(current));
        ContainerRunFields.check(parsed, current.getTask().hasLogDriver());
    }

    /** Whether any flag that changes the spec is set. */
    public static boolean hasAnyFlag(ParsedFlags parsed, ServiceOperation operation) {
        return flags(operation).anyMatch(flag -> parsed.has(flag.name()));
    }

    /** Applies the parsed flags to a service spec. */
    static void apply(ParsedFlags parsed, ServiceOperation operation, ServiceDraft draft) {
        flags(operation).forEach(flag -> flag.apply().accept(parsed, draft));
    }

    private static Stream<ServiceFlag> flags(ServiceOperation operation) {
        return ALL.stream()
                .flatMap(setting -> setting.flags().stream())
                .filter(flag -> flag.operations().contains(operation));
    }

    private static void checkFlags(ParsedFlags parsed, ServiceOperation operation) {
        parsed.rejectUnsupported(UNSUPPORTED_FLAGS.get(operation));
        HealthFields.check(parsed);
    }

    private static void checkMode(ParsedFlags parsed, PlacementFields.Mode mode) {
        PlacementFields.check(parsed, mode);
        UpdateFields.check(parsed, mode);
    }
}
