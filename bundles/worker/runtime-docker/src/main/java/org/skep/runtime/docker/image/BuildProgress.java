package org.skep.runtime.docker.image;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.BuildResponseItem;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.runtime.docker.client.EngineErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the classic builder's output on line by line, and records its stages and a failure. */
final class BuildProgress extends ResultCallback.Adapter<BuildResponseItem> {

    private static final Logger LOG = LoggerFactory.getLogger(BuildProgress.class);
    private static final Pattern STAGE_START = Pattern.compile("(?i)Step \\d+/\\d+ : FROM .*");
    private static final Pattern STEP_RESULT = Pattern.compile(" ---> ([0-9a-f]{12})");

    private final Consumer<String> output;
    private final List<String> stages = new CopyOnWriteArrayList<>();
    private volatile String failure = "";

    /** The result of a FROM step is the base image, which may belong to the user. */
    private volatile boolean inBaseStep = true;

    BuildProgress(Consumer<String> output) {
        this.output = output;
    }

    @Override
    public void onNext(BuildResponseItem item) {
        if (item.getErrorDetail() != null) {
            failure = String.valueOf(item.getErrorDetail().getMessage());
        } else if (item.getStream() != null) {
            item.getStream().lines().filter(line -> !line.isBlank()).forEach(this::onLine);
        }
    }

    private void onLine(String line) {
        Matcher result = STEP_RESULT.matcher(line);
        if (STAGE_START.matcher(line).matches()) {
            stages.add("");
            inBaseStep = true;
        } else if (line.startsWith("Step ") && !stages.isEmpty()) {
            inBaseStep = false;
        } else if (result.matches() && !inBaseStep) {
            stages.set(stages.size() - 1, result.group(1));
        }
        output.accept(line);
    }

    /** Returns the short ID of the last image of each stage. The engine keeps these images. */
    List<String> stageImages() {
        return stages.stream().filter(id -> !id.isEmpty()).toList();
    }

    /** @throws SkepException if a step fails, or the engine rejects the build */
    void await(ImageBuild build, String hint) throws InterruptedException {
        try {
            awaitCompletion();
        } catch (RuntimeException e) {
            throw failed(build, EngineErrors.toLine(e), hint, e);
        }
        if (!failure.isEmpty()) {
            throw failed(build, EngineErrors.toLine(failure), hint, null);
        }
    }

    static SkepException failed(ImageBuild build, String reason, String hint, Exception cause) {
        return SkepException.external(
                "BUILD_FAILED", "cannot build " + build.tags().get(0) + ": " + reason, hint, cause);
    }

    @Override
    public void close() {
        try {
            super.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the build stream", e);
        }
    }
}
