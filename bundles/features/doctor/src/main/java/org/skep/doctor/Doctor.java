package org.skep.doctor;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.access.Principal;
import org.skep.doctor.CheckRunner.Result;
import org.skep.doctor.Hosts.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code doctor}: checks the hosts and the swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("doctor")
@Requires(Role.VIEWER)
@Command(
        name = "doctor",
        description = {
            "Check the hosts and the swarm for problems",
            "Exits with 1 if something that the swarm uses is broken. Outside a manager, checks only this host."
        })
public final class Doctor implements ShellCommand {

    private static final List<Column<Result>> COLUMNS = List.of(
            Column.of("CHECK", "Check", Result::check),
            Column.of("SEVERITY", "Severity", result -> result.finding().error() ? "error" : "warning"),
            Column.of("NODE", "Node", result -> result.finding().node().orElse("")),
            Column.of("PROBLEM", "Problem", result -> result.finding().problem()),
            Column.hidden("EFFECT", "Effect", result -> result.finding().effect()),
            Column.hidden("FIX", "Fix", result -> result.finding().fix()));

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "Node host names or IDs (default: all nodes, and the swarm)",
            completionCandidates = NodeNames.class)
    private List<String> references = List.of();

    @Recorded
    @Option(
            names = "--archive",
            paramLabel = "FILE|-",
            description = "Write a .tar.gz file for a bug report instead, or '-' for standard output (admins only)")
    private String archive;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Hosts hosts;
    private final Examination examination;
    private final BugReport bugReport;

    @Activate
    public Doctor(@Reference Hosts hosts, @Reference Examination examination, @Reference BugReport bugReport) {
        this.hosts = hosts;
        this.examination = examination;
        this.bugReport = bugReport;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (archive != null) {
            new Principal(session.user(), session::role).require(Role.ADMIN, () -> "doctor --archive");
            if (archive.equals("-") && session.screen().isPresent()) {
                throw SkepException.user(
                        "USAGE", "cannot write an archive to a terminal", "redirect the output, or name a file");
            }
        }
        List<Host> nodes = references.isEmpty()
                ? hosts.all()
                : references.stream().map(hosts::find).distinct().toList();
        List<Result> results = examination.run(nodes, references.isEmpty());
        String summary = FindingText.summary(results, nodes.size());
        if (archive != null) {
            session.write(archive, bugReport.create(nodes, results, session.err()::println));
            return archive.equals("-") ? Outcome.done() : Outcome.text("Wrote " + archive + "; " + summary);
        }
        boolean plain = options.format().isEmpty() && !options.quiet();
        Outcome findings =
                plain ? new Outcome.Text(FindingText.lines(results)) : Outcome.table(COLUMNS, results, options);
        if (results.stream().anyMatch(result -> result.finding().error())) {
            return new Outcome.Several(List.of(findings), List.of(SkepException.state("PROBLEMS_FOUND", summary, "")));
        }
        return plain ? new Outcome.Several(List.of(findings, Outcome.text(summary)), List.of()) : findings;
    }
}
