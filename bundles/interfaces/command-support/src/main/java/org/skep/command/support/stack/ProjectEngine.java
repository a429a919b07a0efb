package org.skep.command.support.stack;

import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.control.Control;
import org.skep.control.Images;

/**
 * Runs builds and pulls in this node's engine.
 *
 * @param registries supplies the swarm's registry credentials; if empty, only the host's Docker credentials are used
 */
public record ProjectEngine(NodeImages images, Optional<Images> registries, Session session) {

    public static ProjectEngine of(List<NodeImages> engines, Control control, Session session) {
        if (engines.isEmpty()) {
            throw SkepException.state("NO_ENGINE", "this host has no Docker Engine", "");
        }
        return new ProjectEngine(engines.get(0), registries(control), session);
    }

    private static Optional<Images> registries(Control control) {
        try {
            return Optional.of(control.images());
        } catch (SkepException e) {
            return Optional.empty();
        }
    }

    public void pull(String image) throws InterruptedException {
        if (registries.isPresent()) {
            registries.get().pull(image, images);
        } else {
            images.pull(image, "");
        }
    }

    public void build(ImageBuild build) throws InterruptedException {
        if (registries.isPresent()) {
            registries.get().build(build, images, this::print);
        } else {
            images.build(build, this::print);
        }
    }

    public void print(String line) {
        session.err().println(line);
        session.err().flush();
    }
}
