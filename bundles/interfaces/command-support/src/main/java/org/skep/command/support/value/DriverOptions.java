package org.skep.command.support.value;

import java.util.List;
import org.skep.api.command.Differences;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import picocli.CommandLine.Option;

/** Mixin for the {@code --opt} and {@code --label} flags of create commands. */
public final class DriverOptions {

    @Option(
            names = {"-o", "--opt"},
            paramLabel = "KEY=VALUE",
            description = "Set driver specific options",
            converter = LabelConverter.class)
    private List<KeyValue> options = List.of();

    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Set metadata", converter = LabelConverter.class)
    private List<KeyValue> labels = List.of();

    public Driver driver(String name) {
        return Driver.newBuilder()
                .setName(name)
                .putAllOptions(KeyValue.toMap(options))
                .build();
    }

    public Annotations annotations(String name) {
        return Annotations.newBuilder()
                .setName(name)
                .putAllLabels(KeyValue.toMap(labels))
                .build();
    }

    /** Compares an existing object with these flags. */
    public Differences differences(Annotations existing, Driver existingDriver, String driver) {
        return Differences.NONE
                .compare("--driver", existingDriver.getName(), driver)
                .compare("--opt", existingDriver.getOptionsMap(), driver(driver).getOptionsMap())
                .compare("--label", existing.getLabelsMap(), annotations("").getLabelsMap());
    }
}
