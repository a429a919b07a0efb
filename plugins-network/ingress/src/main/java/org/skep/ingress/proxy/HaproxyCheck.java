package org.skep.ingress.proxy;

import java.io.IOException;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.util.ChildProcess;

/** Checks that this host can serve routes. */
@Component
public final class HaproxyCheck implements HostCheck {

    private final SwarmNetworks networks;

    /** @param networks null outside a swarm */
    @Activate
    public HaproxyCheck(
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    SwarmNetworks networks) {
        this.networks = networks;
    }

    @Override
    public String name() {
        return "haproxy";
    }

    /** Workers also know the tasks of routes. */
    @Override
    public boolean isUsed() {
        return networks != null
                && networks.now().tasks().values().stream()
                        .anyMatch(task -> !task.routePorts().isEmpty());
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        try {
            String program = Haproxy.findProgram(Haproxy.defaultSearchPath());
            ChildProcess.Result version = ChildProcess.run(program, "-v");
            if (version.status() != 0) {
                throw new IOException(program + " -v exits with status " + version.status());
            }
            Haproxy.requireSupported(program, version.output());
            return List.of();
        } catch (IOException e) {
            return List.of(
                    Finding.error(e.getMessage(), "The node cannot serve routes.", "Install the package haproxy."));
        }
    }
}
