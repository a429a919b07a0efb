package org.skep.shell.commands.secret;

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
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.value.HumanDurations;
import org.skep.shell.commands.content.ContentSummary;
import org.skep.shell.commands.listing.FilterKeys;
import org.skep.shell.commands.listing.FilterOption;
import org.skep.shell.commands.listing.LabelColumns;
import org.skep.shell.commands.listing.NaturalOrder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code secret ls}: lists secrets. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"secret ls", "secret list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List secrets")
public final class SecretLs implements ShellCommand {

    private static final FilterKeys<Secret> FILTER_KEYS = new FilterKeys<Secret>()
            .prefix("id", Secret::getId)
            .label("label", secret -> secret.getSpec().getAnnotations().getLabelsMap())
            .prefix("name", Names::of)
            .key("names", (secret, name) -> Names.of(secret).equals(name));

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public SecretLs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    SecretLs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        Predicate<Secret> matches = filter.toPredicate(FILTER_KEYS);
        Instant now = clock.instant();
        List<Secret> secrets = control.secrets().list().stream()
                .filter(matches)
                .sorted(Comparator.comparing(Names::of, new NaturalOrder()))
                .toList();
        List<Column<Secret>> columns = List.of(
                Column.of("ID", "ID", Secret::getId),
                Column.of("NAME", "Name", Names::of),
                Column.of("DRIVER", "Driver", secret -> secret.getSpec()
                        .getDriver()
                        .getName()),
                Column.of(
                        "CREATED",
                        "CreatedAt",
                        secret -> HumanDurations.ago(secret.getMeta().getCreatedAt(), now)),
                Column.of(
                        "UPDATED",
                        "UpdatedAt",
                        secret -> HumanDurations.ago(secret.getMeta().getUpdatedAt(), now)),
                Column.hidden("VERSION", "Version", secret -> ContentSummary.of(secret)
                        .versionNumber()),
                Column.hidden(
                        "LABELS",
                        "Labels",
                        secret -> LabelColumns.print(
                                secret.getSpec().getAnnotations().getLabelsMap())),
                LabelColumns.lookupColumn(
                        secret -> secret.getSpec().getAnnotations().getLabelsMap()));
        return Outcome.table(columns, secrets, options);
    }
}
