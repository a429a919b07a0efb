package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.ServiceSpec;

/** Runs {@code service create} and {@code service update}, and returns the resulting spec. */
final class ServiceFlagRunner {

    final FakeControl control = new FakeControl();
    final FakeSession session = new FakeSession();
    /** The service options of plug-ins. */
    final List<ServiceOption> options = new ArrayList<>();

    ServiceCreate create() {
        return new ServiceCreate(
                control, () -> List.copyOf(options), List.of("binpack", "spread"), InstantSource.fixed(Fakes.NOW));
    }

    ServiceUpdate update() {
        return new ServiceUpdate(
                control, () -> List.copyOf(options), List.of("binpack", "spread"), InstantSource.fixed(Fakes.NOW));
    }

    /** Returns the spec that {@code service create} produces. */
    ServiceSpec created(String... words) {
        String[] line = Stream.concat(Stream.of("-d"), Arrays.stream(words)).toArray(String[]::new);
        CommandRunner.run(create(), session, line);
        return control.services.getLast().getSpec();
    }

    /** Returns the spec after {@code service update}. */
    ServiceSpec updated(ServiceSpec before, String... words) {
        control.services.clear();
        control.services.add(Fakes.service("web", 1).toBuilder().setSpec(before).build());
        String[] line =
                Stream.concat(Stream.of("-d", "web"), Arrays.stream(words)).toArray(String[]::new);
        CommandRunner.run(update(), session, line);
        return control.services.get(0).getSpec();
    }

    static ServiceSpec with(Consumer<ServiceSpec.Builder> edit) {
        ServiceSpec.Builder spec = Fakes.spec("web", 1).toBuilder();
        edit.accept(spec);
        return spec.build();
    }
}
