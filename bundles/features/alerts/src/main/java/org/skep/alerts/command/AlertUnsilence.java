package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.Silence;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code alert unsilence}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("alert unsilence")
@Requires(Role.OPERATOR)
@Command(name = "unsilence", description = "End one or more silences")
public final class AlertUnsilence implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PATTERN",
            description = "Patterns, as 'alert silences' shows them",
            completionCandidates = SilencePatterns.class)
    private List<String> patterns;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Swarm swarm;

    @Activate
    public AlertUnsilence(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return EachName.remove(swarm, Silence.TYPE, patterns, ifExists, AlertUnsilence::remove);
    }

    private static void remove(SwarmTransaction tx, String pattern) {
        if (tx.resources(Silence.TYPE).stream().map(Resource::name).noneMatch(pattern::equals)) {
            throw SkepException.user(ErrorCodes.NOT_FOUND, "no such silence: " + pattern, "see 'alert silences'");
        }
        tx.delete(Silence.TYPE, pattern);
    }
}
