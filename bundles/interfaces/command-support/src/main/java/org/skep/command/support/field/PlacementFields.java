package org.skep.command.support.field;

import java.util.EnumSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.command.support.field.ServiceSetting.PrettyLine;
import org.skep.command.support.value.ConstraintParser;
import org.skep.command.support.value.DependencyParser;
import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.PlacementPreferenceParser;
import org.skep.docker.json.Form;
import org.skep.docker.json.Part;
import org.skep.docker.json.SpecFields;
import org.skep.docker.json.TaskFields;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.GlobalService;
import org.skep.protocol.PlacementPreference;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;

/** The service settings for mode, replicas, dependencies, pre-start steps and placement. */
final class PlacementFields {

    /** The service mode. */
    enum Mode {
        REPLICATED,
        GLOBAL,
        REPLICATED_JOB,
        GLOBAL_JOB;

        static Mode of(ServiceSpec spec) {
            return switch (spec.getModeCase()) {
                case GLOBAL -> GLOBAL;
                case REPLICATED_JOB -> REPLICATED_JOB;
                case GLOBAL_JOB -> GLOBAL_JOB;
                default -> REPLICATED;
            };
        }

        boolean isJob() {
            return this == REPLICATED_JOB || this == GLOBAL_JOB;
        }

        boolean isReplicated() {
            return this == REPLICATED || this == REPLICATED_JOB;
        }
    }

    private static final FlagType<Mode> MODE = FlagType.oneOf("MODE", Mode.class, EnumSet.noneOf(Mode.class));
    private static final FlagType<Long> REPLICAS = FlagType.of("N", NumberParser::replicas);
    private static final FlagType<String> CONSTRAINT =
            FlagType.of("CONSTRAINT", ConstraintParser::parse).withCandidates(FlagCandidates::constraints);
    private static final FlagType<PlacementPreference> PREFERENCE =
            FlagType.of("PREFERENCE", PlacementPreferenceParser::parse).withFormatter(PlacementPreferenceParser::print);
    private static final FlagType<ServiceDependency> DEPENDENCY =
            FlagType.of("SERVICE[:CONDITION]", DependencyParser::parse).withFormatter(DependencyParser::print);

    static final List<ServiceSetting<?>> ALL = List.of(
            ServiceSetting.of(SpecFields.GLOBAL, FlagType.BOOLEAN)
                    .flag(ServiceFlag.single(
                                    "--mode",
                                    "Service mode: replicated, global, replicated-job or global-job (default replicated)",
                                    MODE,
                                    PlacementFields::setMode)
                            .only(ServiceOperation.CREATE)),
            ServiceSetting.of(
                            Part.SERVICE.field(
                                    "",
                                    Form.COUNT,
                                    PlacementFields::replicas,
                                    ReplicaCount::set,
                                    spec -> Mode.of(spec).isReplicated()),
                            REPLICAS)
                    .flag(
                            ServiceOperation.UPDATE,
                            "--replicas",
                            "Number of tasks; for a job, the number that must complete")
                    .flag(ServiceFlag.single(
                                    "--replicas",
                                    "Number of tasks; for a job, the number that must complete (default 1)",
                                    REPLICAS,
                                    PlacementFields::setInitialReplicas)
                            .only(ServiceOperation.CREATE)),
            ServiceSetting.of(SpecFields.MAX_CONCURRENT, FlagType.TASK_COUNT)
                    .flag("--max-concurrent", "Number of job tasks to run concurrently (default all)"),
            ServiceSetting.of(SpecFields.DEPENDS_ON, DEPENDENCY.list())
                    .line(PrettyLine.of(
                            "Placement", "Depends on", DEPENDENCY.list().text()))
                    .flags(
                            "--depends-on",
                            "Dependencies, such as db:healthy; conditions are started (default), healthy and completed",
                            DEPENDENCY,
                            (dependencies, added) ->
                                    CollectionEdits.replacing(dependencies, ServiceDependency::getService, added),
                            FlagType.text("SERVICE"),
                            (dependencies, names) ->
                                    CollectionEdits.without(dependencies, ServiceDependency::getService, names)),
            ServiceSetting.of(TaskFields.PRE_START, FlagType.<List<PreStartStep>>unparsed())
                    .line(PrettyLine.of("ContainerSpec", "Pre-start", PlacementFields::describeSteps)),
            ServiceSetting.of(TaskFields.MOST_PER_NODE, FlagType.TASK_COUNT)
                    .label("Max Replicas Per Node")
                    .flag("--replicas-max-per-node", "Maximum number of tasks per node (default 0, unlimited)"),
            ServiceSetting.of(TaskFields.CONSTRAINTS, CONSTRAINT.list())
                    .label("Constraints", List::toString)
                    .flags(
                            "--constraint",
                            "Placement constraints",
                            CONSTRAINT,
                            CollectionEdits::with,
                            CONSTRAINT,
                            PlacementFields::withoutConstraints),
            ServiceSetting.of(TaskFields.PREFERENCES, PREFERENCE.list())
                    .label(
                            "Preferences",
                            preferences -> preferences.stream()
                                    .map(PlacementPreferenceParser::print)
                                    .toList()
                                    .toString())
                    .flags(
                            "--placement-pref",
                            "Placement preferences, such as spread=node.labels.zone",
                            PREFERENCE,
                            CollectionEdits::with,
                            PREFERENCE,
                            CollectionEdits::without),
            ServiceSetting.of(TaskFields.STRATEGY, FlagType.NAME.withCandidates(FlagCandidates::strategies))
                    .flag("--placement-strategy", "Placement strategy for ranking nodes (default spread)"));

    private PlacementFields() {}

    /** Rejects flags that do not apply to the service's mode. */
    static void check(ParsedFlags flags, Mode mode) {
        List.of("--replicas", "--replicas-max-per-node").stream()
                .filter(flag -> !mode.isReplicated() && flags.has(flag))
                .findFirst()
                .ifPresent(flag -> {
                    throw flags.usageError(
                            flag
                                    + " can only be used with a replicated service: a global service runs one task on every node");
                });
        if (mode != Mode.REPLICATED_JOB && flags.has("--max-concurrent")) {
            throw flags.usageError("--max-concurrent can only be used with --mode replicated-job");
        }
    }

    /** Returns the mode that {@code service create} was given, or the default mode. */
    static Mode mode(ParsedFlags flags, boolean defaultsToJob) {
        return flags.<Mode>value("--mode").orElse(defaultsToJob ? Mode.REPLICATED_JOB : Mode.REPLICATED);
    }

    static void setMode(ServiceDraft draft, Mode mode) {
        switch (mode) {
            case REPLICATED -> {}
            case GLOBAL -> draft.spec().setGlobal(GlobalService.getDefaultInstance());
            case REPLICATED_JOB ->
                draft.spec()
                        .setReplicatedJob(ReplicatedJob.newBuilder()
                                .setTotalCompletions(1)
                                .setMaxConcurrent(1));
            case GLOBAL_JOB -> draft.spec().setGlobalJob(GlobalJob.getDefaultInstance());
        }
    }

    private static String describeSteps(List<PreStartStep> steps) {
        return steps.stream()
                .map(step -> (step.getImage() + " " + String.join(" ", step.getCommandList())).strip())
                .collect(Collectors.joining("; "));
    }

    private static long replicas(ServiceSpec spec) {
        return spec.hasReplicatedJob()
                ? spec.getReplicatedJob().getTotalCompletions()
                : spec.getReplicated().getReplicas();
    }

    private static void setInitialReplicas(ServiceDraft draft, long replicas) {
        ReplicaCount.set(draft.spec(), replicas);
        if (draft.spec().hasReplicatedJob()) {
            draft.spec().getReplicatedJobBuilder().setMaxConcurrent(replicas);
        }
    }

    private static List<String> withoutConstraints(List<String> constraints, List<String> removed) {
        Function<String, String> compact = text -> text.replaceAll("\\s", "");
        return CollectionEdits.without(
                constraints, compact, removed.stream().map(compact).toList());
    }
}
