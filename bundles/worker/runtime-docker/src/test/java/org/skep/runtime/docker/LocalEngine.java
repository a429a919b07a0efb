package org.skep.runtime.docker;

import com.github.dockerjava.api.exception.NotFoundException;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.runtime.docker.client.EngineClient;

/** Provides this machine's Docker Engine, if it has the images that {@code .ci/images} builds. */
public final class LocalEngine {

    public static final EngineAddress ADDRESS = EngineAddress.local();
    public static final String NEEDED = "needs a Docker Engine (.ci/docker-engine) with images (.ci/images)";

    private LocalEngine() {}

    public static EngineClient client() {
        return new EngineClient(ADDRESS);
    }

    static boolean isReady() {
        EngineClient client = client();
        try {
            ADDRESS.probe();
            client.inspectImageCmd("busybox:latest").exec();
            return true;
        } catch (SkepException | NotFoundException e) {
            return false;
        } finally {
            client.deactivate();
        }
    }
}
