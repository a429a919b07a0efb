package org.skep.volumes.oldcopy;

import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.volume.OldCopy;
import org.skep.rules.volume.OldCopies;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code old-copy rm}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"old-copy rm", "old-copy remove"})
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "rm",
        description = {"Delete one or more old copies", "Prompts for confirmation unless --force is given."})
public final class OldCopyRm implements ShellCommand {
    @Parameters(arity = "1..*", paramLabel = "ID", description = "IDs of old copies")
    private List<String> ids;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public OldCopyRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<OldCopy> copies =
                force && !ifExists.isSet() ? List.of() : control.volumes().oldCopies();
        List<String> selected = ifExists.select(
                ids, id -> copies.stream().anyMatch(copy -> copy.getId().equals(id)));
        if (!force && !selected.isEmpty()) {
            String listed = selected.stream()
                    .map(id -> copies.stream()
                            .filter(copy -> copy.getId().equals(id))
                            .findFirst()
                            .orElseThrow(() -> ControlErrors.notFound("old copy", id)))
                    .map(copy -> "\n  %s of %s on %s: %s"
                            .formatted(
                                    copy.getId(),
                                    OldCopies.describeOwner(copy),
                                    copy.getHostname(),
                                    OldCopyLs.size(copy)))
                    .collect(Collectors.joining());
            if (!new Confirmation(session).confirm("This will delete the files of these old copies:" + listed)) {
                throw SkepException.user("CANCELLED", "old-copy rm has been cancelled", "");
            }
        }
        return Outcome.each(selected, id -> {
            control.volumes().removeOldCopy(id);
            return Outcome.text(id);
        });
    }
}
