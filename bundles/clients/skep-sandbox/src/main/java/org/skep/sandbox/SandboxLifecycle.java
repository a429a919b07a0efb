package org.skep.sandbox;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Creates and removes a sandbox. */
final class SandboxLifecycle {

    private final Context context;
    private final SandboxDirectory directory;
    private final PublisherProcess publisher;

    SandboxLifecycle(Context context) {
        this.context = context;
        this.directory = context.directory();
        this.publisher = new PublisherProcess(context);
    }

    void start(StartOptions options) throws IOException, InterruptedException {
        List<Path> shares = ContainerCreator.resolveShares(options.shares());
        if (!options.containers() && !isLinux()) {
            throw new SandboxException("process nodes require Linux: use 'skep-sandbox start --containers'");
        }
        Optional<Engine> engine =
                options.containers() || options.dockerRuntime() ? Optional.of(connect(options)) : Optional.empty();
        Optional<EngineObjects> objects =
                engine.filter(_ -> options.containers()).map(found -> EngineObjects.withNewId(found, context));
        directory.createPrivate(directory.path());
        if (directory.hasOtherFiles()) {
            throw new SandboxException("cannot start a sandbox in " + directory.path()
                    + ": the directory is not empty; set SKEP_SANDBOX_DIR to a new directory");
        }
        try (FileChannel _ = directory.lock()) {
            if (directory.hasSandbox() || hasProcesses()) {
                throw new SandboxException("a sandbox already exists in " + directory.path()
                        + ": remove it with 'skep-sandbox rm', or set SKEP_SANDBOX_DIR");
            }
            if (objects.isPresent()) {
                reportOtherSandboxes(objects.get().engine());
            }
            try {
                create(options, engine.map(Engine::endpoint), objects, shares);
            } catch (IOException | InterruptedException | RuntimeException e) {
                Thread.interrupted();
                try {
                    delete(objects);
                } catch (IOException removal) {
                    System.err.println("skep-sandbox: " + SandboxException.describe(removal));
                }
                throw e;
            }
        }
    }

    private void create(
            StartOptions options, Optional<EngineEndpoint> engine, Optional<EngineObjects> objects, List<Path> shares)
            throws IOException, InterruptedException {
        String image = "";
        if (objects.isPresent()) {
            System.err.println(
                    "The nodes are privileged containers, so they do not protect this machine from untrusted images.");
            image = new NodeImage(objects.get().engine(), context).prepare(options.image());
        } else if (engine.isEmpty()) {
            System.err.println("""
                    Tasks run as your own processes, without isolation, and can change your files. Images are ignored.
                    To run images, use 'skep-sandbox start --containers'.""");
        }
        directory.save(new Settings(
                options.nodes(), engine, objects.map(EngineObjects::id).orElse(""), image, 0, ""));
        publisher.start();
        Settings settings = directory.settings();
        if (objects.isPresent()) {
            settings = new ContainerCreator(objects.get(), image).create(settings, shares);
        } else {
            new ProcessNodes(context, settings).create();
        }
        Sandbox sandbox = new Sandbox(context);
        sandbox.powerOn(settings.nodes());
        new SwarmCreator(context, settings, sandbox.nodes()).create();
        sandbox.list();
    }

    private Engine connect(StartOptions options) throws IOException, InterruptedException {
        String option = options.containers() ? "--containers" : "--runtime docker";
        Engine engine = userEngine();
        if (!options.containers() && !engine.endpoint().isLocal()) {
            throw new SandboxException(option + " requires an engine on this machine, not "
                    + engine.endpoint().host() + ": use --containers, unset DOCKER_HOST, or change the context");
        }
        try {
            engine.call("use Docker", docker -> docker.pingCmd().exec());
        } catch (SandboxException e) {
            throw new SandboxException(
                    e.getMessage() + "; " + option + " requires a running engine: start Docker, or set DOCKER_HOST", e);
        }
        return engine;
    }

    private Engine userEngine() throws IOException {
        return new Engine(new DockerConfig(System.getenv()).endpoint(), context.timeout());
    }

    void remove() throws IOException, InterruptedException {
        boolean existed = directory.exists();
        if (existed && directory.hasOtherFiles()) {
            throw new SandboxException(
                    directory.path() + " is not a sandbox, so nothing was removed: check SKEP_SANDBOX_DIR");
        }
        try (FileChannel _ = existed ? directory.lock() : null) {
            Optional<Settings> settings = directory.findSettings();
            Optional<EngineObjects> objects = settings.filter(Settings::hasContainers)
                    .map(found -> new EngineObjects(
                            new Engine(found.engine().orElseThrow(), context.timeout()), context, found.id()));
            if (objects.isPresent()) {
                requireId(objects.get());
                requireEngine(objects.get().engine());
            }
            existed = existed || hasProcesses();
            delete(objects);
            System.out.println(
                    (existed ? "Removed the sandbox in " : "There is no sandbox in ") + directory.path() + ".");
            if (settings.isEmpty()) {
                try {
                    reportOtherSandboxes(userEngine());
                } catch (IOException e) {
                    // Not an error, because a user of process nodes needs no engine.
                    System.err.println("Container nodes were not searched for: " + SandboxException.describe(e));
                }
            }
        }
    }

    /** Removes container nodes whose directory no longer exists. */
    void removeById(String id) throws IOException, InterruptedException {
        if (directory
                .findSettings()
                .filter(settings -> settings.id().equals(id))
                .isPresent()) {
            remove();
            return;
        }
        EngineObjects objects = new EngineObjects(userEngine(), context, id);
        if (!objects.exist()) {
            throw new SandboxException("cannot remove the sandbox " + id + ": the engine at "
                    + objects.engine().endpoint().host() + " has no sandbox with this ID; check DOCKER_HOST");
        }
        objects.remove();
        System.out.println("Removed the sandbox " + id + ".");
    }

    private void requireId(EngineObjects objects) throws SandboxException {
        if (objects.id().isEmpty()) {
            throw new SandboxException("cannot remove the sandbox in " + directory.path()
                    + ": its settings have no ID; use the skep-sandbox of the version that created the sandbox");
        }
    }

    private void requireEngine(Engine engine) throws IOException, InterruptedException {
        try {
            engine.call("remove the sandbox", docker -> docker.pingCmd().exec());
        } catch (SandboxException e) {
            throw new SandboxException(
                    e.getMessage() + "; start the engine, or, if the engine no longer exists, delete the directory "
                            + directory.path(),
                    e);
        }
    }

    /** Only the user knows whether a reboot has deleted the directory, or whether another machine has the directory. */
    private void reportOtherSandboxes(Engine engine) throws IOException, InterruptedException {
        for (String id : EngineObjects.findIds(engine, context)) {
            System.err.println("warning: the engine at " + engine.endpoint().host()
                    + " has nodes from a deleted directory or from another machine. To delete those nodes and their"
                    + " volumes, run 'skep-sandbox rm --id " + id + "'.");
        }
    }

    private boolean hasProcesses() {
        return publisher.isRunning()
                || (isLinux()
                        && !new NodeProcesses(context)
                                .find(NodeProcesses.ALL_NODES)
                                .isEmpty());
    }

    private void delete(Optional<EngineObjects> objects) throws IOException, InterruptedException {
        publisher.kill();
        if (objects.isPresent()) {
            objects.get().remove();
        } else if (isLinux()) {
            Settings unknown = new Settings(0, Optional.empty(), "", "", 0, "");
            new ProcessNodes(context, directory.findSettings().orElse(unknown)).remove();
        }
        directory.delete();
    }

    private static boolean isLinux() {
        return System.getProperty("os.name").equals("Linux");
    }
}
