package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.Fakes;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ImageName;
import org.skep.protocol.ServiceSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Applies the flags of {@code service create} or {@code service update} to a spec, without a swarm. */
final class FlagApplier {

    /** The service options of plug-ins. */
    final List<ServiceOption> options = new ArrayList<>();

    /** @param words the flags and the image */
    ServiceSpec created(String... words) {
        Flags flags = parse(ServiceOperation.CREATE, words);
        ServiceFields.checkCreate(flags.parsed(), flags.plugins.impliesJob(flags.parsed()));
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder().getContainerBuilder().setImage(ImageName.tagged(flags.image));
        return flags.apply(spec.build());
    }

    ServiceSpec updated(ServiceSpec before, String... words) {
        Flags flags = parse(ServiceOperation.UPDATE, words);
        ServiceFields.checkUpdate(flags.parsed());
        ServiceFields.checkUpdate(flags.parsed(), before);
        return flags.apply(before);
    }

    /** Like {@link #updated}, but takes the flags as one string and returns the container spec. */
    ContainerSpec container(ServiceSpec before, String flags) {
        return updated(before, flags.split(" ")).getTask().getContainer();
    }

    static ServiceSpec with(Consumer<ServiceSpec.Builder> edit) {
        ServiceSpec.Builder spec = Fakes.spec("web", 1).toBuilder();
        edit.accept(spec);
        return spec.build();
    }

    private Flags parse(ServiceOperation operation, String... words) {
        Flags flags = new Flags(operation, new PluginFlags(options, operation));
        CommandRunner.commandLine(flags).parseArgs(words);
        flags.plugins.checkSchedule(flags.parsed());
        return flags;
    }

    private static final class Flags implements ServiceDraft.Context {

        private final ServiceOperation operation;
        private final PluginFlags plugins;
        private CommandSpec command;

        @Parameters(arity = "0..1")
        private String image;

        Flags(ServiceOperation operation, PluginFlags plugins) {
            this.operation = operation;
            this.plugins = plugins;
        }

        @Spec
        void declare(CommandSpec spec) {
            command = spec;
            FlagCandidates candidates = FlagCandidates.of(new FakeControl(), List.of());
            ServiceFields.declare(spec, operation, candidates);
            plugins.declare(spec, candidates);
        }

        ParsedFlags parsed() {
            return new ParsedFlags(command);
        }

        ServiceSpec apply(ServiceSpec spec) {
            ServiceDraft draft = new ServiceDraft(spec, this);
            plugins.applyWithBuiltInFlags(parsed(), draft);
            return draft.build();
        }

        @Override
        public Optional<String> environment(String name) {
            return Optional.empty();
        }

        @Override
        public byte[] read(String file, int limit) {
            throw new AssertionError("unexpected read of " + file);
        }

        @Override
        public String networkId(String reference) {
            return "id-" + reference;
        }
    }
}
