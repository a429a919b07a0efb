package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.check.Program;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.route.Route;

/** Checks that this host can serve routes. */
@Component
public final class HaproxyCheck implements HostCheck {

    private final Swarm swarm;

    @Activate
    public HaproxyCheck(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "haproxy";
    }

    @Override
    public boolean isUsed() {
        return swarm.localView().services().stream()
                .anyMatch(service -> !service.definition().values(Route.OPTION).isEmpty());
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        try {
            String program = Haproxy.findProgram(Haproxy.defaultSearchPath());
            Program.Result version = new Program(Path.of(program)).run("-v");
            if (version.status() != 0) {
                throw new IOException(program + " -v exits with status " + version.status());
            }
            Haproxy.requireSupported(program, version.output());
            return List.of();
        } catch (IOException e) {
            return List.of(Finding.error(
                    e.getMessage(), "The node cannot serve routes.", "Run \"apt-get install haproxy\"."));
        }
    }
}
