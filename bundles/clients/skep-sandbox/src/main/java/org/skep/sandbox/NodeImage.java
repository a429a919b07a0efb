package org.skep.sandbox;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ResponseItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Builds or pulls the image of container nodes. */
record NodeImage(Engine engine, Context context) {

    /** Returns the image's ID. The default image's tag changes with its Dockerfile. */
    String prepare(Optional<String> requested) throws IOException, InterruptedException {
        Path dockerfile = context.installation().resolve("share/sandbox/image/Dockerfile");
        String image =
                requested.orElse("skep-sandbox-node:" + SandboxDirectory.shortHash(Files.readString(dockerfile), 0));
        Optional<String> existing = find(image);
        if (existing.isPresent()) {
            return existing.get();
        }
        String operation = (requested.isPresent() ? "pull" : "build") + " the image " + image;
        try {
            engine.call(
                    operation,
                    Timeout.NONE,
                    docker -> requested.isPresent() ? pull(docker, image) : build(docker, image, dockerfile));
        } catch (SandboxException e) {
            throw new SandboxException(
                    e.getMessage() + "; " + (requested.isPresent() ? "use 'docker pull' first, or " : "")
                            + "select another image with --image",
                    e);
        }
        return find(image).orElseThrow(() -> new SandboxException("cannot " + operation + ": see the messages above"));
    }

    Optional<String> find(String image) throws IOException, InterruptedException {
        return engine.call("inspect the image " + image, docker -> {
            try {
                return Optional.of(docker.inspectImageCmd(image).exec().getId());
            } catch (NotFoundException _) {
                return Optional.empty();
            }
        });
    }

    private static Object pull(DockerClient docker, String image) throws InterruptedException {
        // Without a tag, the engine would pull all tags.
        String reference = image.matches(".*[:@][^/]*") ? image : image + ":latest";
        return docker.pullImageCmd(reference).exec(new Progress<>()).awaitCompletion();
    }

    private Object build(DockerClient docker, String image, Path dockerfile) throws IOException, InterruptedException {
        System.err.println("Building the image " + image + ". This is needed only once, and takes a few minutes.");
        BuildImageCmd build = docker.buildImageCmd(Archives.ofFile(dockerfile, "Dockerfile"))
                .withTags(Set.of(image))
                .withForcerm(true);
        new DockerConfig(System.getenv()).proxyVariables(engine.endpoint()).forEach(build::withBuildArg);
        return build.exec(new Progress<>()).awaitCompletion();
    }

    private static final class Progress<T extends ResponseItem> extends ResultCallback.Adapter<T> {
        @Override
        public void onNext(T item) {
            if (item.getErrorDetail() != null) {
                onError(new IllegalStateException(item.getErrorDetail().getMessage()));
            } else if (item.getStream() != null) {
                System.err.print(item.getStream());
            } else if (item.getStatus() != null && !item.getStatus().matches("Downloading|Extracting")) {
                System.err.println((item.getId() == null ? "" : item.getId() + ": ") + item.getStatus());
            }
        }
    }
}
