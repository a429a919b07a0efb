package org.skep.shell.commands.content;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.value.KeyValue;
import org.skep.command.support.value.LabelConverter;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin that creates a secret or config. */
public final class ContentCreation {

    @Option(
            names = {"-l", "--label"},
            paramLabel = "KEY=VALUE",
            description = "Labels",
            converter = LabelConverter.class)
    private List<KeyValue> labels = List.of();

    @Option(
            names = "--template-driver",
            paramLabel = "DRIVER",
            description = "Template driver: 'golang' renders the content as a template for each task",
            completionCandidates = Drivers.class)
    private String templateDriver = "";

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    /** Prints the ID of the new or existing object. */
    public <T, S> Outcome run(ContentType<T, S> type, String name, String file, Session session) {
        // Also read the content of an existing object, so that each run of a script consumes the same input.
        ByteString data = type.read(session, file);
        Optional<ContentSummary> existing =
                ifNotExists.existing(() -> type.lookup().find(name));
        if (existing.isEmpty()) {
            Annotations annotations = Annotations.newBuilder()
                    .setName(name)
                    .putAllLabels(KeyValue.toMap(labels))
                    .build();
            Optional<Driver> templating = Optional.of(templateDriver)
                    .filter(driver -> !driver.isEmpty())
                    .map(driver -> Driver.newBuilder().setName(driver).build());
            return Outcome.text(type.create(annotations, data, templating).id());
        }
        ContentSummary content = existing.get();
        Differences.NONE
                .addIf("content", !type.hasData(content.id(), data))
                .compare("--label", content.labels(), KeyValue.toMap(labels))
                .compare("--template-driver", content.templating().getName(), templateDriver)
                .warn(session, type.noun() + " " + name, "\"" + type.noun() + " update\" changes the content");
        return Outcome.text(content.id());
    }

    /** Completion candidates. */
    static final class Drivers implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("golang").iterator();
        }
    }
}
