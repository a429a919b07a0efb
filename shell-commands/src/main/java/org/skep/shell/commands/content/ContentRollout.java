package org.skep.shell.commands.content;

import com.google.protobuf.ByteString;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.ConflictRetry;
import org.skep.command.support.progress.ServiceConvergence;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.service.WaitOptions;
import org.skep.control.Control;
import org.skep.control.status.Goal;
import org.skep.protocol.Service;
import org.skep.protocol.control.ContentUpdate;
import picocli.CommandLine.Mixin;

/** Mixin that creates a new version of a secret or config and waits for the affected services to converge. */
public final class ContentRollout {

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    public Outcome update(
            ContentType<?, ?> type,
            String reference,
            String file,
            Control control,
            InstantSource clock,
            Session session)
            throws InterruptedException {
        ByteString data = type.read(session, file);
        return run(
                control,
                clock,
                session,
                () -> type.get(reference),
                current -> type.contents().update(current.id(), current.versionNumber(), data, Requesters.of(session)));
    }

    public Outcome rollback(
            ContentType<?, ?> type,
            String reference,
            RollbackVersionOption to,
            Control control,
            InstantSource clock,
            Session session)
            throws InterruptedException {
        OptionalLong version = to.resolve(type.contents(), reference);
        return run(
                control,
                clock,
                session,
                () -> type.get(reference),
                current -> type.contents()
                        .rollback(current.id(), current.versionNumber(), version, Requesters.of(session)));
    }

    private Outcome run(
            Control control,
            InstantSource clock,
            Session session,
            Supplier<ContentSummary> lookup,
            Function<ContentSummary, ContentUpdate> change)
            throws InterruptedException {
        UpdateResult result = ConflictRetry.run(() -> {
            ContentSummary current = lookup.get();
            return new UpdateResult(current, change.apply(current));
        });
        session.out().println(result.summary());
        result.update().getWarningsList().forEach(warning -> session.err().println("WARNING! " + warning));
        List<SkepException> failures = new ArrayList<>();
        try {
            waitOptions
                    .timeout()
                    .await(
                            "the services",
                            "service ls",
                            () -> follow(result.update(), failures, control, clock, session));
        } catch (SkepException e) {
            failures.add(e);
        }
        return failures.isEmpty() ? Outcome.done() : new Outcome.Several(List.of(), failures);
    }

    private void follow(
            ContentUpdate update, List<SkepException> failures, Control control, InstantSource clock, Session session)
            throws InterruptedException {
        for (String id : update.getServicesList()) {
            try {
                Service service = control.services().get(id);
                session.out()
                        .println("updating service "
                                + service.getSpec().getAnnotations().getName());
                session.out().flush();
                if (!waitOptions.detach()) {
                    new ServiceConvergence(control, clock, session).await(service, Goal.CHANGED, waitOptions.quiet());
                }
            } catch (SkepException e) {
                failures.add(e);
            }
        }
    }

    private record UpdateResult(ContentSummary before, ContentUpdate update) {

        String summary() {
            return update.getNumber() == before.versionNumber()
                    ? before.name() + " is unchanged at version " + update.getNumber()
                    : before.name() + " updated to version " + update.getNumber();
        }
    }
}
