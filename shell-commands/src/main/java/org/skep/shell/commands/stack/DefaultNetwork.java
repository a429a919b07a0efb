package org.skep.shell.commands.stack;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.command.Session;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ServiceSpec;

/** Leaves out a project's implicit network if the swarm runs only host processes, which cannot join networks. */
final class DefaultNetwork {

    private static final String KEY = "default";

    private DefaultNetwork() {}

    static Project omitIfUnsupported(Project project, Control control, Session session) {
        Declared<NetworkSpec> network = project.networks().get(KEY);
        if (network == null || hasSettings(network) || !runsOnlyProcesses(control)) {
            return project;
        }
        String name = network.spec().getAnnotations().getName();
        session.err().println("warning: network " + name + " is left out: the process runtime uses the host's network");
        session.err().flush();
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        services.replaceAll((key, service) -> service.withSpec(withoutNetwork(service.spec(), name)));
        Map<String, Declared<NetworkSpec>> networks = new LinkedHashMap<>(project.networks());
        networks.remove(KEY);
        return new Project(
                project.name(),
                services,
                project.inactive(),
                networks,
                project.volumes(),
                project.secrets(),
                project.configs(),
                project.rollbackOnFailure(),
                project.problems());
    }

    private static boolean hasSettings(Declared<NetworkSpec> network) {
        NetworkSpec settings = network.spec().toBuilder().clearAnnotations().build();
        return network.external() || !settings.equals(NetworkSpec.getDefaultInstance());
    }

    private static boolean runsOnlyProcesses(Control control) {
        List<EngineDescription> engines = control.nodes().list().stream()
                .filter(node -> node.getDescription().hasEngine())
                .map(node -> node.getDescription().getEngine())
                .toList();
        return !engines.isEmpty() && engines.stream().allMatch(DefaultNetwork::isProcessRuntime);
    }

    private static boolean isProcessRuntime(EngineDescription engine) {
        return engine.getPluginsList().stream()
                .anyMatch(plugin ->
                        plugin.getType().equals("Runtime") && plugin.getName().equals("process"));
    }

    private static ServiceSpec withoutNetwork(ServiceSpec spec, String name) {
        List<NetworkAttachmentConfig> others = spec.getTask().getNetworksList().stream()
                .filter(attachment -> !attachment.getTarget().equals(name))
                .toList();
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().clearNetworks().addAllNetworks(others);
        return changed.build();
    }
}
