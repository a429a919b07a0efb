package org.skep.sandbox;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.VolumeOptions;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The containers, volumes and network of a sandbox in the user's engine.
 *
 * @param id marks these objects. The ID is random, because several machines with the same users and paths can share an
 *     engine.
 */
record EngineObjects(Engine engine, Context context, String id) {

    /** The volume with a copy of Skep's installation. */
    static final String INSTALLATION = "/sandbox/skep";

    static final String EXCHANGE = "/sandbox/exchange";

    private static final String DIRECTORY_LABEL = "org.skep.sandbox";
    private static final String ID_LABEL = "org.skep.sandbox.id";

    static EngineObjects withNewId(Engine engine, Context context) {
        return new EngineObjects(engine, context, HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
    }

    /** Returns the IDs of the sandboxes with this user ID and directory, on any machine. Each has a network. */
    static List<String> findIds(Engine engine, Context context) throws IOException, InterruptedException {
        return engine.call(
                "list the networks",
                docker -> docker
                        .listNetworksCmd()
                        .withFilter("label", List.of(DIRECTORY_LABEL + "=" + owner(context), ID_LABEL))
                        .exec()
                        .stream()
                        .map(network -> network.getLabels().get(ID_LABEL))
                        .sorted()
                        .toList());
    }

    private static String owner(Context context) {
        return context.directory().uid() + ":" + context.directory().path();
    }

    Map<String, String> labels() {
        return Map.of(DIRECTORY_LABEL, owner(context), ID_LABEL, id);
    }

    String labelFilter() {
        return ID_LABEL + "=" + id;
    }

    String network() {
        return "skep-" + context.directory().hash(id);
    }

    String name(String suffix) {
        return network() + "-" + suffix;
    }

    Mount volume(String suffix, String target) {
        return new Mount()
                .withType(MountType.VOLUME)
                .withSource(name(suffix))
                .withTarget(target)
                .withVolumeOptions(new VolumeOptions().withLabels(labels()));
    }

    Mount installation() {
        return volume("installation", INSTALLATION);
    }

    Mount exchange() {
        return volume("exchange", EXCHANGE);
    }

    /** Selects a log driver, because the engine's default driver may not return the output. */
    CreateContainerCmd container(DockerClient docker, String image, HostConfig config, String... command) {
        return docker.createContainerCmd(image)
                .withLabels(labels())
                .withHostConfig(config.withLogConfig(new LogConfig(LogConfig.LoggingType.JSON_FILE)))
                .withEntrypoint(command);
    }

    /** Returns the names. A container that restarts counts as running. */
    List<String> runningContainers() throws IOException, InterruptedException {
        return engine.containers(labelFilter()).stream()
                .filter(container -> !container.getState().matches("created|exited|dead|removing"))
                .flatMap(container -> Stream.of(container.getNames()))
                .map(name -> name.substring("/".length()))
                .toList();
    }

    boolean exist() throws IOException, InterruptedException {
        return !engine.containers(labelFilter()).isEmpty()
                || engine.call(
                        "list the volumes and networks",
                        docker ->
                                !volumes(docker).isEmpty() || !networks(docker).isEmpty());
    }

    /** Repeats the removal, because the engine completes the requests of a start that was killed. */
    void remove() throws IOException, InterruptedException {
        context.timeout().await("the engine has removed each object with the label " + labelFilter(), () -> {
            engine.removeContainers(labelFilter());
            return engine.call("remove the volumes and the network", docker -> {
                        try {
                            volumes(docker)
                                    .forEach(volume -> docker.removeVolumeCmd(volume.getName())
                                            .exec());
                        } catch (ConflictException _) {
                            return false;
                        }
                        networks(docker)
                                .forEach(network ->
                                        docker.removeNetworkCmd(network.getId()).exec());
                        return true;
                    })
                    && !exist();
        });
    }

    private List<InspectVolumeResponse> volumes(DockerClient docker) {
        List<InspectVolumeResponse> volumes = docker.listVolumesCmd()
                .withFilter("label", List.of(labelFilter()))
                .exec()
                .getVolumes();
        return volumes == null ? List.of() : volumes;
    }

    private List<Network> networks(DockerClient docker) {
        return docker.listNetworksCmd()
                .withFilter("label", List.of(labelFilter()))
                .exec();
    }
}
