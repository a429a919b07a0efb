package org.skep.sandbox.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.Confirmation;
import org.skep.command.support.feature.DeployListener;
import org.skep.protocol.Mount;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ServiceSpec;

/** Reports where a deploy in the sandbox differs from a deploy on real hosts, and prints the addresses on localhost. */
@Component(enabled = false)
public final class DeployNotices implements DeployListener {

    /** The image name with which a user requests a program of the machine. */
    private static final Pattern HOST_IMAGE = Pattern.compile("host(:[\\w.-]+)?");

    /** A task that mounts these paths requires the node's own files. */
    private static final Pattern NODE_PATH =
            Pattern.compile("/|/(dev|proc|sys|run|var/run|var/lib/docker|etc/localtime)(/.*)?");

    private static final String ROUTES_LABEL = "skep.route";
    private static final Duration PORT_TIMEOUT = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 50;

    private final Sandbox sandbox;

    @Activate
    public DeployNotices(@Reference Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    @Override
    public void beforeDeploy(List<ServiceSpec> services, Session session) throws InterruptedException {
        List<String> images = services.stream()
                .map(service -> service.getTask().getContainer().getImage())
                .filter(image -> !HOST_IMAGE.matcher(image).matches())
                .distinct()
                .toList();
        if (!sandbox.runsProcesses() || images.isEmpty()) {
            return;
        }
        String warning = "This sandbox ignores " + (images.size() == 1 ? "the image " : "the images ")
                + String.join(", ", images)
                + ", and runs commands directly on your machine, with your rights. To run images, use "
                + Sandbox.START_CONTAINERS + ". To run a program of this machine, use the image \"host\".";
        if (!session.typed()) {
            session.err().println("warning: " + warning);
        } else if (!new Confirmation(session).confirm(warning)) {
            throw SkepException.user("NOT_CONFIRMED", "the command was not confirmed, and changed nothing", "");
        }
    }

    @Override
    public void afterDeploy(List<ServiceSpec> services, Session session) throws InterruptedException {
        services.forEach(service -> Stream.concat(mountWarnings(service), portWarnings(service))
                .forEach(warning -> session.err().println("warning: service " + name(service) + ": " + warning)));
        long deadline = System.nanoTime() + PORT_TIMEOUT.toNanos();
        while (!services.stream().allMatch(this::hasPorts)) {
            if (System.nanoTime() - deadline > 0) {
                session.err().println("warning: some ports are not open on localhost yet: see \"skep-sandbox ports\"");
                break;
            }
            Thread.sleep(POLL_MILLIS);
        }
        sandbox.ports().stream()
                .filter(port -> services.stream().anyMatch(service -> uses(service, port)))
                .forEach(port -> session.err().println(port.describe()));
        session.err().flush();
    }

    private Stream<String> mountWarnings(ServiceSpec service) {
        return service.getTask().getContainer().getMountsList().stream()
                .filter(mount -> sandbox.hasContainers()
                        && mount.getType() == Mount.Type.BIND
                        && !NODE_PATH.matcher(mount.getSource()).matches())
                .map(mount -> Path.of(mount.getSource()))
                .filter(source -> !sandbox.shares(source))
                .map(source -> "the bind mount " + source + " does not have the files of your machine; "
                        + Sandbox.shareHint(Files.isRegularFile(source) ? source.getParent() : source));
    }

    private Stream<String> portWarnings(ServiceSpec service) {
        return service.getEndpoint().getPortsList().stream()
                .filter(port -> !sandbox.isOnLocalhost(port))
                .map(port -> "target port " + port.getTargetPort() + " is published only on its node; for localhost,"
                        + " publish a fixed TCP or UDP port without an address"
                        + (sandbox.runsProcesses() ? ", in ingress mode" : ""));
    }

    private boolean hasPorts(ServiceSpec service) {
        List<LocalPort> ports = sandbox.ports();
        return (!hasRoutes(service)
                        || ports.stream().anyMatch(port -> port.owner().equals(LocalPort.ROUTES)))
                && service.getEndpoint().getPortsList().stream()
                        .filter(sandbox::forwards)
                        .allMatch(requested -> ports.stream().anyMatch(port -> matches(service, requested, port)));
    }

    private static boolean uses(ServiceSpec service, LocalPort port) {
        return port.owner().equals(LocalPort.ROUTES)
                ? hasRoutes(service)
                : service.getEndpoint().getPortsList().stream()
                        .anyMatch(requested -> matches(service, requested, port));
    }

    /** The leader chooses a missing name or port number. */
    private static boolean matches(ServiceSpec service, PortConfig requested, LocalPort port) {
        return (name(service).isEmpty() || name(service).equals(port.owner()))
                && (requested.getPublishedPort() == 0
                        || LocalPort.format(requested).equals(port.port()));
    }

    private static boolean hasRoutes(ServiceSpec service) {
        return !service.getAnnotations().getLabelsOrDefault(ROUTES_LABEL, "").isBlank();
    }

    private static String name(ServiceSpec service) {
        return service.getAnnotations().getName();
    }
}
