package org.skep.git;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Panel;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Suspension;

/** The dashboard's table of the stacks that are deployed from Git. */
@Component
public final class GitSection implements DashboardSection {

    private static final List<String> COLUMNS =
            List.of("Stack", "Repository", "Commit", "Newest", "Sync", "Checked", "Details");

    private final Swarm swarm;

    @Activate
    public GitSection(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Git";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN, Page.SERVICE);
    }

    @Override
    public int order() {
        return 35;
    }

    @Override
    public Content content(Page page, String subject) {
        SwarmView view = swarm.localView();
        List<GitStack> stacks = page == Page.SERVICE
                ? view
                        .service(subject)
                        .flatMap(service -> service.definition().stack())
                        .flatMap(name -> GitStack.find(view, name))
                        .stream()
                        .toList()
                : GitStack.all(view);
        return new Content(COLUMNS, stacks.stream().map(GitSection::row).toList(), List.of(), "");
    }

    private static Row row(GitStack stack) {
        String name = stack.name();
        Optional<Suspension> suspension = stack.get(SyncState.SUSPENSION);
        String details = Stream.of(
                        suspension.map(Suspension::reason).orElse(""),
                        stack.error(),
                        stack.drift().isEmpty() ? "" : "drift: " + stack.drift())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        boolean synced =
                details.isEmpty() && stack.attemptIn(Attempt.State.DEPLOYED).isPresent();
        Cell.State state = !stack.error().isEmpty() ? Cell.State.BAD : synced ? Cell.State.GOOD : Cell.State.IDLE;
        return new Row(
                List.of(
                        Cell.of(name),
                        Cell.of(stack.source().location().toString()),
                        Cell.of(GitStack.shorten(stack.deployedCommit())),
                        Cell.of(GitStack.shorten(stack.newestCommit())),
                        Cell.state(stack.status(), state),
                        Cell.of(stack.get(SyncState.CHECK)
                                .map(check -> check.time().toString())
                                .orElse("")),
                        Cell.of(details)),
                List.of(
                        new Panel.Action("Sync", List.of("stack", "sync", "--detach", name)),
                        suspension.isPresent()
                                ? new Panel.Action("Resume", List.of("stack", "resume", name))
                                : new Panel.Action("Suspend", List.of("stack", "suspend", name))));
    }
}
