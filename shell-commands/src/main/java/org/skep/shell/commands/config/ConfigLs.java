package org.skep.shell.commands.config;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Config;
import org.skep.protocol.Names;
import org.skep.protocol.value.HumanDurations;
import org.skep.shell.commands.content.ContentSummary;
import org.skep.shell.commands.listing.FilterKeys;
import org.skep.shell.commands.listing.FilterOption;
import org.skep.shell.commands.listing.LabelColumns;
import org.skep.shell.commands.listing.NaturalOrder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code config ls}: lists configs. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"config ls", "config list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List configs")
public final class ConfigLs implements ShellCommand {

    private static final FilterKeys<Config> KEYS = new FilterKeys<Config>()
            .prefix("id", Config::getId)
            .label("label", config -> config.getSpec().getAnnotations().getLabelsMap())
            .prefix("name", Names::of)
            .key("names", (config, name) -> Names.of(config).equals(name));

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ConfigLs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ConfigLs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        Predicate<Config> matches = filter.toPredicate(KEYS);
        Instant now = clock.instant();
        List<Config> configs = control.configs().list().stream()
                .filter(matches)
                .sorted(Comparator.comparing(Names::of, new NaturalOrder()))
                .toList();
        List<Column<Config>> columns = List.of(
                Column.of("ID", "ID", Config::getId),
                Column.of("NAME", "Name", Names::of),
                Column.of(
                        "CREATED",
                        "CreatedAt",
                        config -> HumanDurations.ago(config.getMeta().getCreatedAt(), now)),
                Column.of(
                        "UPDATED",
                        "UpdatedAt",
                        config -> HumanDurations.ago(config.getMeta().getUpdatedAt(), now)),
                Column.hidden("VERSION", "Version", config -> ContentSummary.of(config)
                        .versionNumber()),
                Column.hidden(
                        "LABELS",
                        "Labels",
                        config -> LabelColumns.print(
                                config.getSpec().getAnnotations().getLabelsMap())),
                LabelColumns.lookupColumn(
                        config -> config.getSpec().getAnnotations().getLabelsMap()));
        return Outcome.table(columns, configs, options);
    }
}
