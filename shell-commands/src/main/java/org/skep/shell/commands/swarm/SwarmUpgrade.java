package org.skep.shell.commands.swarm;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.file.IoReasons;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.UpgradeOrder;
import org.skep.shell.commands.swarm.NodeUpgradeStatus.State;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code swarm upgrade}: upgrades Skep on all nodes. It does not wait for the upgrade, because the node that runs the
 * command restarts too.
 */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm upgrade")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "upgrade",
        description = {
            "Upgrade Skep on all nodes",
            "Tasks keep running during the upgrade. Without FILE or --rollback, shows the progress."
        })
public final class SwarmUpgrade implements ShellCommand, Validatable {

    private static final int MAX_SIGNATURE_SIZE = 4_096;

    @Recorded
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE|-",
            description = "The archive skep-VERSION.tar.gz, or '-' for standard input")
    private String file;

    @Option(
            names = "--signature",
            paramLabel = "SIGNATURE",
            description =
                    "Signature file for the archive, required by hosts with an 'upgrade-key' (openssl dgst -sha256 -sign)")
    private String signatureFile;

    @Option(names = "--rollback", description = "Roll back to the previous version")
    private boolean rollback;

    @Option(names = "--dry-run", description = "Show the order in which nodes would restart, without upgrading")
    private boolean dryRun;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public SwarmUpgrade(@Reference Control control) {
        this.control = control;
    }

    /** @param number the step of the upgrade, starting at 1 */
    private record PlanRow(int number, Node node) {}

    @Override
    public void validate() {
        if (file != null && rollback) {
            throw SkepException.user(
                    "USAGE",
                    "FILE cannot be combined with --rollback",
                    "omit FILE: the hosts still have the previous version");
        }
        if (file == null && signatureFile != null) {
            throw SkepException.user("USAGE", "--signature needs FILE", "");
        }
        if (file == null && !rollback && dryRun) {
            throw SkepException.user("USAGE", "--dry-run needs FILE or --rollback", "");
        }
    }

    @Override
    public Outcome run(Session session) {
        if (file == null && !rollback) {
            return progress(session);
        }
        if (dryRun) {
            return plan(rollback ? rollbackTarget(control.clusters().get().getUpgrade()) : uploadRelease(session));
        }
        // An empty release requests a rollback.
        Upgrade upgrade = rollback
                ? control.leader().call(leader -> leader.beginUpgrade(Release.getDefaultInstance()))
                : control.upgrades().begin(uploadRelease(session));
        return Outcome.text(
                "Upgrading the nodes to " + upgrade.getTo().getVersion() + ": run \"swarm upgrade\" to check progress");
    }

    /**
     * Returns the release that {@code --rollback} installs. If the last upgrade was itself a rollback, the target stays
     * the same, so that a second rollback does not undo the first.
     */
    private static Release rollbackTarget(Upgrade last) {
        return last.getRollback() ? last.getTo() : last.getFrom();
    }

    /** Uploads the archive to the managers, and returns the release that it contains. */
    private Release uploadRelease(Session session) {
        try (InputStream archive = session.open(file)) {
            return control.upgrades()
                    .take(
                            archive,
                            signatureFile == null ? new byte[0] : session.read(signatureFile, MAX_SIGNATURE_SIZE));
        } catch (IOException e) {
            throw SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + file + ": " + IoReasons.of(e), "");
        }
    }

    private Outcome plan(Release release) {
        List<Node> nodes = control.nodes().list();
        List<PlanRow> rows = new ArrayList<>();
        List<List<Node>> steps = release.getVersion().isEmpty()
                ? List.of()
                : new UpgradeOrder(
                                release.getVersion(),
                                control.clusters().managers().getLeader())
                        .steps(nodes);
        for (List<Node> step : steps) {
            int number = rows.isEmpty() ? 1 : rows.getLast().number() + 1;
            step.forEach(node -> rows.add(new PlanRow(number, node)));
        }
        return Outcome.table(
                List.of(
                        Column.of("STEP", "Step", row -> Integer.toString(row.number())),
                        Column.of(
                                "NODE",
                                "Node",
                                row -> row.node().getDescription().getHostname()),
                        Column.of(
                                "FROM",
                                "From",
                                row -> row.node().getDescription().getSkepVersion()),
                        Column.of("TO", "To", row -> release.getVersion())),
                rows,
                options);
    }

    private Outcome progress(Session session) {
        Upgrade upgrade = control.clusters().get().getUpgrade();
        List<NodeUpgradeStatus> statuses =
                NodeUpgradeStatus.of(upgrade, control.nodes().list());
        if (upgrade.hasTo() && !upgrade.hasFinishedAt()) {
            long done = statuses.stream()
                    .filter(status -> status.state() == State.DONE)
                    .count();
            session.err()
                    .println("From " + upgrade.getFrom().getVersion() + " to "
                            + upgrade.getTo().getVersion() + ": " + done + " of " + statuses.size() + " nodes"
                            + (upgrade.getObstacle().isEmpty() ? "" : "; paused: " + upgrade.getObstacle()));
        }
        return Outcome.table(
                List.of(
                        Column.hidden("ID", "ID", status -> status.node().getId()),
                        Column.of("NODE", "Node", NodeUpgradeStatus::hostname),
                        Column.of(
                                "VERSION",
                                "Version",
                                status -> status.node().getDescription().getSkepVersion()),
                        Column.of(
                                "STATE",
                                "State",
                                status -> TableText.capitalize(status.state().name())),
                        Column.of("ERROR", "Error", NodeUpgradeStatus::problem)),
                statuses,
                options);
    }
}
