package org.skep.shell.commands.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StandardInput;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.command.support.progress.ProgressDisplay;
import org.skep.command.support.progress.ProgressLine;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.value.DurationConverter;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.RootCertificateRequest;
import org.skep.protocol.control.Rotation;
import org.skep.protocol.control.RotationRequest;
import org.skep.shell.commands.TextFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code swarm ca}: prints or rotates the root CA certificate. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm ca")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "ca", description = "Display and rotate the root CA")
@StandardInput(StandardInput.Kind.SECRET)
public final class SwarmCa implements ShellCommand, Validatable {

    private static final String[] UNSUPPORTED_FLAGS = {"--external-ca"};
    private static final int MAX_PEM_SIZE = 65_536;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int BAR_WIDTH = 50;

    @Option(
            names = "--rotate",
            description = "Rotate the swarm CA; a new CA is generated unless --ca-cert and --ca-key are given")
    private boolean rotate;

    @Recorded
    @Option(
            names = "--cert-expiry",
            paramLabel = "DURATION",
            description = "Validity period for node certificates (default 2160h)",
            converter = DurationConverter.class)
    private com.google.protobuf.Duration certExpiry;

    @Option(names = "--ca-cert", paramLabel = "FILE", description = "PEM-formatted root CA certificate to use")
    private String certificateFile;

    @Option(names = "--ca-key", paramLabel = "FILE", description = "PEM-formatted root CA key to use")
    private String keyFile;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress output")
    private boolean quiet;

    private final Control control;
    private CommandSpec command;

    @Activate
    public SwarmCa(@Reference Control control) {
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, true, UNSUPPORTED_FLAGS);
    }

    @Override
    public void validate() {
        UnsupportedFlags.reject(command, UNSUPPORTED_FLAGS);
        if (!rotate) {
            requireRotate("--cert-expiry", certExpiry);
            requireRotate("--ca-cert", certificateFile);
            requireRotate("--ca-key", keyFile);
        }
        if ((certificateFile == null) != (keyFile == null)) {
            throw new ParameterException(command.commandLine(), "--ca-cert and --ca-key must be used together");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (rotate) {
            rotate(session);
            if (detach.isSet()) {
                return Outcome.done();
            }
            timeout.await("the rotation of the CA", "info", () -> await(session));
        }
        return Outcome.text(control.leader()
                .call(leader -> leader.getRootCertificate(RootCertificateRequest.getDefaultInstance()))
                .getPem()
                .strip());
    }

    private void requireRotate(String flag, Object value) {
        if (value != null) {
            throw new ParameterException(command.commandLine(), flag + " requires the --rotate flag to update the CA");
        }
    }

    private void rotate(Session session) {

        Optional<Clusters.Signer> providedCa = certificateFile == null
                ? Optional.empty()
                : Optional.of(new Clusters.Signer(readPem(session, certificateFile), readPem(session, keyFile)));
        if (certExpiry != null) {
            ClusterEdits.update(control, spec -> spec.getCaConfigBuilder().setNodeCertExpiry(certExpiry));
        }
        // 0 leaves Docker's ForceRotate counter unchanged.
        control.clusters().rotateRoot(providedCa, 0);
    }

    private static String readPem(Session session, String file) {
        return String.join("\n", TextFile.hiddenLines(session, file, MAX_PEM_SIZE));
    }

    private void await(Session session) throws InterruptedException {
        ProgressDisplay display = quiet ? ProgressDisplay.NONE : ProgressDisplay.forSession(session);
        WaitLoop.every(
                        POLL_INTERVAL,
                        () -> control.leader().call(leader -> leader.getRotation(RotationRequest.getDefaultInstance())))
                .progress(rotation -> display.show(List.of(line(rotation))))
                .detachedMessage(
                        "Operation continuing in background.\nUse `info` to see whether it is still in progress.")
                .until(rotation -> !rotation.getUnderWay());
    }

    private static ProgressLine line(Rotation rotation) {
        String label = "rotated TLS certificates";
        int rotated = rotation.getUnderWay() ? rotation.getRotatedNodes() : rotation.getNodes();
        String count = rotated + "/" + rotation.getNodes() + " nodes";
        int filledWidth = rotation.getNodes() == 0 ? 0 : BAR_WIDTH * rotated / rotation.getNodes();
        String bar = "[" + "=".repeat(filledWidth) + ">" + " ".repeat(BAR_WIDTH - filledWidth) + "]";
        return new ProgressLine(label, label + ":  " + bar + " " + count, label + ": " + count);
    }
}
