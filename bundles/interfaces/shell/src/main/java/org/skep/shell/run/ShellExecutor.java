package org.skep.shell.run;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.access.audit.Audit;
import org.skep.shell.line.ShellLine;
import org.skep.shell.session.SessionIdentity;
import org.skep.shell.session.ShellSession;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/**
 * Implements {@link Lines}, the command executor service, which lets other bundles run shell commands on behalf of a
 * user. A {@link Visitor} holds that user's identity and streams.
 */
@Component
public final class ShellExecutor implements Lines {

    private final Shell shell;
    private final Audit audit;

    @Activate
    public ShellExecutor(@Reference Shell shell, @Reference Audit audit) {
        this.shell = shell;
        this.audit = audit;
    }

    @Override
    public int run(List<String> words, Visitor caller) throws InterruptedException {
        ShellSession session = new ShellSession(
                new SessionIdentity(caller.user(), caller.role(), caller.origin(), Optional.empty(), caller.keyIds()),
                audit,
                Map.of(),
                caller.in(),
                toPrintStream(caller.out()),
                toPrintStream(caller.err()),
                caller.screen());
        try {
            return shell.run(words.stream().map(ShellLine::quote).collect(Collectors.joining(" ")), session);
        } finally {
            session.out().flush();
            session.err().flush();
        }
    }

    private static PrintStream toPrintStream(OutputStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }
}
