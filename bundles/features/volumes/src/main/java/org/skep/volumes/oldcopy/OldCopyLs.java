package org.skep.volumes.oldcopy;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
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
import org.skep.protocol.Times;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.value.HumanDurations;
import org.skep.protocol.volume.OldCopy;
import org.skep.rules.volume.OldCopies;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code old-copy ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"old-copy ls", "old-copy list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List the volumes with files that no task uses any more")
public final class OldCopyLs implements ShellCommand {
    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public OldCopyLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        Instant now = Instant.now();
        List<Column<OldCopy>> columns = List.of(
                Column.of("ID", "ID", OldCopy::getId),
                Column.of("NODE", "Node", OldCopy::getHostname),
                Column.of("SIZE", "Size", OldCopyLs::size),
                Column.of(
                        "MODIFIED",
                        "Modified",
                        copy -> copy.getData().hasModifiedAt()
                                ? HumanDurations.ago(copy.getData().getModifiedAt(), now)
                                : "unknown"),
                Column.of("SERVICE", "Service", copy -> copy.getVolume().getService()),
                Column.of("PATH", "Path", copy -> copy.getVolume().getTarget()),
                Column.of("REASON", "Reason", OldCopyLs::reason),
                Column.of("EXPIRES", "Expires", OldCopyLs::expiry),
                Column.hidden("VOLUME", "Volume", copy -> copy.getVolume().getFormerName()));
        return Outcome.table(columns, control.volumes().oldCopies(), options);
    }

    static String size(OldCopy copy) {
        return copy.getData().hasSizeBytes() ? DecimalSize.print(copy.getData().getSizeBytes()) : "unknown";
    }

    private static String reason(OldCopy copy) {
        return switch (copy.getReason()) {
            case REPLACED, UNRECOGNIZED ->
                "earlier data of volume " + copy.getVolume().getFormerName();
            case SCALED_DOWN -> "replica removed";
            case MOVED -> "replica moved";
            case RENEWED -> "renewed";
            case SERVICE_REMOVED -> "service removed";
            case NOT_MOUNTED -> "not mounted";
        };
    }

    /** The period starts within seconds after a copy begins to expire. */
    private static String expiry(OldCopy copy) {
        Instant time = copy.getVolume().hasExpiresAt()
                ? Times.instant(copy.getVolume().getExpiresAt())
                : Instant.now().plus(VolumeLocations.OLD_COPY_EXPIRY);
        return OldCopies.expires(copy)
                ? LocalDate.ofInstant(time, ZoneOffset.UTC).toString()
                : "never";
    }
}
