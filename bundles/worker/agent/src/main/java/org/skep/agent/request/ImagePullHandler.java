package org.skep.agent.request;

import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ImagePull;
import org.skep.protocol.reach.ImagePullResult;

/** Pulls the image of an update for the leader. */
record ImagePullHandler(DriverRegistry drivers) {

    FromNode pull(ImagePull request) throws InterruptedException {
        FromNode.Builder response = FromNode.newBuilder();
        try {
            drivers.runtime()
                    .orElseThrow(
                            () -> SkepException.state(RuntimeDriver.UNAVAILABLE, drivers.missingRuntimeMessage(), ""))
                    .driver()
                    .pullIfMissing(request.getImage(), request.getRegistryAuth());
            response.setImagePull(ImagePullResult.getDefaultInstance());
        } catch (SkepException e) {
            if (e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                response.getProblemBuilder().setCode(e.code()).setMessage(e.getMessage());
            } else {
                response.getImagePullBuilder().setError(e.line());
            }
        } catch (RuntimeException | LinkageError e) {
            response.getImagePullBuilder().setError("cannot pull " + request.getImage() + ": " + e);
        }
        return response.build();
    }
}
