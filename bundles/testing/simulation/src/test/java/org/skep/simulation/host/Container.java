package org.skep.simulation.host;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.AnonymousMount;
import org.skep.api.runtime.ImageVolumeOptions;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskMount;
import org.skep.api.runtime.TaskRuntimeStatus;

/** One task on a {@link SimulatedEngine}. The tag of the image selects the program's behavior. */
public final class Container implements TaskController {

    /** The argument of a program that ends by itself, as a job or a pre-start step does. */
    public static final String FINITE = "finite";

    /** An image with this name declares a {@code VOLUME}, which is empty unless the tag is {@code filled}. */
    public static final String IMAGE_WITH_VOLUME = "cache";

    public static final String IMAGE_VOLUME = "/image/volume";
    private static final int WORK_SECONDS = 15;

    public final TaskDescription task;
    public final Host host;

    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();
    private Optional<String> imageVolume = Optional.empty();
    private boolean started;
    private Optional<Instant> healthyAt = Optional.empty();
    private Optional<Instant> stoppedAt = Optional.empty();

    Container(TaskDescription task, Host host) {
        this.task = task;
        this.host = host;
    }

    public boolean isWorking() {
        return started && !exit.isDone();
    }

    public boolean isFinite() {
        return task.container().args().contains(FINITE);
    }

    public String service() {
        return task.serviceName();
    }

    public String image() {
        return task.container().image();
    }

    /** Returns the task's name without its ID, such as {@code web.1}. */
    public String slot() {
        return task.name().substring(0, task.name().lastIndexOf('.'));
    }

    public List<String> volumes() {
        return task.container().mounts().stream()
                .flatMap(mount -> mount.volume().stream())
                .map(RuntimeVolume::name)
                .toList();
    }

    /** Includes the image's volume. */
    public List<TaskMount> mounts() {
        return Stream.concat(
                        task.container().mounts().stream(),
                        imageVolume.stream()
                                .map(name -> TaskMount.of(
                                        new RuntimeVolume(name, "local", Map.of(), Map.of()),
                                        "",
                                        IMAGE_VOLUME,
                                        false,
                                        true)))
                .toList();
    }

    public static String source(TaskMount mount) {
        return mount.volume().map(RuntimeVolume::name).orElse(mount.source());
    }

    private boolean behaves(String tag) {
        return image().contains(":" + tag)
                || image().contains(":mixed")
                        && List.of("good", "crash", "good", "brief", "hang")
                                .get(pick(5))
                                .equals(tag);
    }

    /** The seed determines the task's ID. */
    private int pick(int choices) {
        return Math.floorMod(task.id().hashCode(), choices);
    }

    public void end(int code) {
        exit.complete(new TaskExit(code, ""));
    }

    @Override
    public void prepare(ImageVolumeOptions options) {
        prepare();
        if (image().startsWith(IMAGE_WITH_VOLUME + ":") && imageVolumeMounts().isEmpty()) {
            imageVolume = Optional.of(options.inherited().getOrDefault(IMAGE_VOLUME, task.id()));
        }
    }

    @Override
    public List<AnonymousMount> anonymousMounts(Set<String> declared) {
        return imageVolume.stream()
                .map(name -> new AnonymousMount(IMAGE_VOLUME, name, behaves("filled")))
                .toList();
    }

    @Override
    public Set<String> imageVolumeMounts() {
        boolean isMounted = task.container().mounts().stream()
                .anyMatch(mount -> mount.target().equals(IMAGE_VOLUME));
        return image().startsWith(IMAGE_WITH_VOLUME + ":") && isMounted ? Set.of(IMAGE_VOLUME) : Set.of();
    }

    @Override
    public void prepare() {
        host.engine.pullIfMissing(image(), "");
        for (TaskMount mount : task.container().mounts()) {
            if (mount.volume().isPresent()) {
                host.open(source(mount));
            } else if (!mount.binding().createSource()
                    && host.read(mount.source()).isEmpty()) {
                throw SkepException.user(
                        "BIND_SOURCE_MISSING", "bind source path does not exist: " + mount.source(), "");
            }
        }
    }

    @Override
    public void start() {
        if (started || exit.isDone()) {
            return;
        }
        task.container().mounts().forEach(mount -> host.open(source(mount)));
        healthyAt = healthyAt.or(() -> Optional.of(host.time.now().plusSeconds(pick(host.maxStartSeconds + 1))));
        if (host.time.now().isBefore(healthyAt.orElseThrow())) {
            throw SkepException.state(RuntimeDriver.UNAVAILABLE, "the program is starting", "");
        }
        if (behaves("hang")) {
            host.observer.hung(this);
            throw SkepException.state(RuntimeDriver.UNAVAILABLE, "the program is not healthy yet", "");
        }
        if (behaves("crash") || host.failingServices.contains(service())) {
            host.observer.failedToStart(this);
            end(1);
            return;
        }
        started = true;
        host.observer.started(this);
        mounts().forEach(mount -> host.dataObserver.mounted(this, mount, host.open(source(mount))));
        if (behaves("brief")) {
            host.time.after(1, () -> {
                host.observer.crashed(this);
                end(1);
            });
        }
        if (isFinite()) {
            host.time.after(WORK_SECONDS, () -> {
                if (isWorking()) {
                    host.observer.finished(this);
                    end(0);
                }
            });
        }
    }

    /** Every program exits with 0 on SIGTERM. */
    @Override
    public void stop() {
        stoppedAt = stoppedAt.or(() -> Optional.of(host.time.now().plusSeconds(host.stopSeconds)));
        if (isWorking() && host.time.now().isBefore(stoppedAt.orElseThrow())) {
            throw SkepException.state(RuntimeDriver.UNAVAILABLE, "the program is stopping", "");
        }
        kill();
    }

    @Override
    public void kill() {
        boolean wasWorking = isWorking();
        end(0);
        if (wasWorking) {
            host.observer.stopped(this);
        }
    }

    @Override
    public CompletionStage<TaskExit> exited() {
        return exit;
    }

    @Override
    public void remove() {
        host.engine.containers.remove(task.id());
    }

    @Override
    public TaskRuntimeStatus status() {
        return new TaskRuntimeStatus(task.id(), 0, List.of());
    }

    @Override
    public LogFollower logs(LogOptions options, LogSink sink) {
        sink.end("");
        return () -> {};
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return slot() + " (" + image() + ") on " + host.name;
    }
}
