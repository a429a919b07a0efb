package org.skep.simulation.manager;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.backups.command.BackupSchedule;
import org.skep.control.access.Principal;
import org.skep.control.client.ControlClient;
import org.skep.control.client.LocalNodeInfo;
import org.skep.control.server.endpoint.ControlGrpcService;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;
import org.skep.daemon.ManagerStart;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.swarm.ServiceEndpoints;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.docker.json.ServiceTree;
import org.skep.jobs.ServiceRun;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.reboot.NodeReboot;
import org.skep.releases.ServicePromote;
import org.skep.shell.commands.completion.StrategyNames;
import org.skep.shell.commands.config.ConfigCreate;
import org.skep.shell.commands.config.ConfigRollback;
import org.skep.shell.commands.config.ConfigUpdate;
import org.skep.shell.commands.node.NodeDrain;
import org.skep.shell.commands.node.NodeRm;
import org.skep.shell.commands.node.NodeUpdate;
import org.skep.shell.commands.secret.SecretCreate;
import org.skep.shell.commands.secret.SecretUpdate;
import org.skep.shell.commands.service.ServiceCreate;
import org.skep.shell.commands.service.ServiceRm;
import org.skep.shell.commands.service.ServiceRollback;
import org.skep.shell.commands.service.ServiceScale;
import org.skep.shell.commands.service.ServiceStart;
import org.skep.shell.commands.service.ServiceStop;
import org.skep.shell.commands.service.ServiceUpdate;
import org.skep.shell.commands.service.ServiceWait;
import org.skep.shell.commands.stack.StackDeploy;
import org.skep.shell.commands.stack.StackRm;
import org.skep.shell.commands.stack.StackRollback;
import org.skep.shell.commands.stack.StackStart;
import org.skep.shell.commands.stack.StackStop;
import org.skep.shell.commands.swarm.SwarmRebalance;
import org.skep.shell.commands.swarm.SwarmUpdate;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.volume.VolumeCreate;
import org.skep.shell.commands.volume.VolumeDataCommand;
import org.skep.shell.commands.volume.VolumeRm;
import org.skep.shell.commands.volume.VolumeUpdate;
import org.skep.simulation.time.SimulatedTime;
import org.skep.volumes.command.VolumeBackup;
import org.skep.volumes.command.VolumeCancel;
import org.skep.volumes.command.VolumeMoveCommand;
import org.skep.volumes.command.VolumeRestore;
import org.skep.volumes.oldcopy.OldCopyLs;
import org.skep.volumes.oldcopy.OldCopyRecover;
import org.skep.volumes.oldcopy.OldCopyRm;

/** Runs the real shell commands and the real endpoints of Docker's API against a {@link SimulatedManager}. */
public final class Clients implements AutoCloseable {

    public static final Principal ADMIN = new Principal("ann", () -> Role.ADMIN);
    public static final Principal LIMITED = new Principal("ci", () -> Role.OPERATOR);

    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");
    /** The user presses Ctrl-C after this time. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(6);

    public record Result(boolean succeeded, String output) {}

    /** The methods of the Control API that have been called. */
    public final Set<String> calledMethods = new HashSet<>();

    private final SimulatedManager manager;
    private final SimulatedTime time;
    private final ControlClient control;
    private final Server server;
    private final ManagedChannel channel;

    public Clients(SimulatedManager manager, SimulatedTime time) throws IOException {
        this.manager = manager;
        this.time = time;
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new ControlGrpcService(manager.control.control()))
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .propagateCauseWithStatus(true)
                .intercept(new MethodRecorder())
                .build();
        LocalNodeInfo node = new LocalNodeInfo();
        Lifecycle.call(node, "bindMembership", SimulatedManager.MEMBERSHIP);
        Lifecycle.call(node, "bindManager", ManagerStart.FOUND);
        control = new ControlClient(manager.control.control(), node, (local, precondition, timeout) -> channel);
    }

    private final class MethodRecorder implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, io.grpc.Channel next) {
            calledMethods.add(method.getBareMethodName());
            return next.newCall(method, options);
        }
    }

    /** @param composeFile the standard input */
    public Result shell(Principal user, String line, String composeFile) {
        String[] words = WORD.matcher(line)
                .results()
                .map(word -> word.group().replace("'", ""))
                .toArray(String[]::new);
        FakeSession session = new FakeSession()
                .file("-", composeFile)
                .as(user.role().get())
                .input(new ByteArrayInputStream(composeFile.getBytes(StandardCharsets.UTF_8)));
        ShellCommand command = command(words[0] + " " + words[1]);
        Validatable.validateAll(CommandRunner.commandLine(command)
                .parseArgs(Arrays.copyOfRange(words, 2, words.length))
                .commandSpec());
        Result result = run(user, () -> {
            Outcome outcome = command.run(session);
            return new Result(isSuccess(outcome), CommandRunner.print(outcome));
        });
        return new Result(result.succeeded(), session.stdout() + session.stderr() + result.output());
    }

    /** Returns the rows of {@code old-copy ls}, with the given fields. Spaces separate the fields and the values. */
    public List<String> oldCopies(String fields) {
        return run(
                        ADMIN,
                        () -> new Result(
                                true, rows((Outcome.Table<?>) new OldCopyLs(control).run(new FakeSession()), fields)))
                .output()
                .lines()
                .toList();
    }

    private static <T> String rows(Outcome.Table<T> table, String fields) {
        return table.rows().stream()
                .map(row -> Stream.of(fields.split(" "))
                        .flatMap(field -> table.columns().stream()
                                .filter(column -> column.field().equals(field)))
                        .map(column -> column.value().apply(row).toString())
                        .collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n"));
    }

    private static boolean isSuccess(Outcome outcome) {
        return outcome instanceof Outcome.Several several
                ? several.failures().isEmpty() && several.outcomes().stream().allMatch(Clients::isSuccess)
                : !(outcome instanceof Outcome.Exit exit && exit.status() != 0);
    }

    private ShellCommand command(String name) {
        return switch (name) {
            case "stack deploy" -> new StackDeploy(control, manager.extensions, new FakeFeatures(), List.of());
            case "stack rollback" -> new StackRollback(control);
            case "service create" -> new ServiceCreate(control, manager.extensions, new StrategyNames());
            case "service update" -> new ServiceUpdate(control, manager.extensions, new StrategyNames());
            case "service rollback" -> new ServiceRollback(control);
            case "service scale" -> new ServiceScale(control);
            case "service wait" -> new ServiceWait(control);
            case "service rm" -> new ServiceRm(control);
            case "service run" -> new ServiceRun(manager.plugin("jobs"));
            case "service promote" -> new ServicePromote(manager.plugin("releases"));
            case "node update" -> new NodeUpdate(control);
            case "node drain" -> new NodeDrain(control);
            case "node rm" -> new NodeRm(control, new FakeFeatures());
            case "node reboot" ->
                new NodeReboot(control, manager.plugin("reboot"), manager.control.store(), manager.queries);
            case "volume move" -> new VolumeMoveCommand(control);
            case "volume update" -> new VolumeUpdate(control);
            case "volume backup" -> new VolumeBackup(control);
            case "backup schedule" -> new BackupSchedule(manager.plugin("backups"), manager.control.store(), control);
            case "volume restore" -> new VolumeRestore(control);
            case "volume cancel" -> new VolumeCancel(control);
            case "volume data" -> new VolumeDataCommand(control);
            case "volume create" -> new VolumeCreate(control);
            case "volume rm" -> new VolumeRm(control);

            case "old-copy rm" -> new OldCopyRm(control);
            case "old-copy recover" -> new OldCopyRecover(control);
            case "stack stop" -> new StackStop(control);
            case "stack start" -> new StackStart(control);
            case "service stop" -> new ServiceStop(control);
            case "service start" -> new ServiceStart(control);
            case "stack rm" -> new StackRm(control);
            case "secret create" -> new SecretCreate(control);
            case "secret update" -> new SecretUpdate(control);
            case "config create" -> new ConfigCreate(control);
            case "config update" -> new ConfigUpdate(control);
            case "config rollback" -> new ConfigRollback(control);
            case "swarm update" -> new SwarmUpdate(control);
            case "swarm rebalance" -> new SwarmRebalance(control);
            default -> throw new IllegalArgumentException("the simulation has no command " + name);
        };
    }

    /** Changes a service as Docker's client does, which sends the whole specification back. */
    public Result dockerUpdate(Principal user, Service service, Consumer<ServiceSpec.Builder> change) {
        Service.Builder changed = service.toBuilder();
        change.accept(changed.getSpecBuilder());
        String path = "/v1.47/services/" + service.getId() + "/update";
        String body =
                new String(ApiCall.toJsonLine(ServiceTree.of(changed.build()).get("Spec")), StandardCharsets.UTF_8);
        RecordingExchange exchange = new RecordingExchange(
                user.role().get(),
                "POST",
                path + "?version=" + service.getMeta().getVersion().getIndex(),
                body);
        ApiRouter routes = new ApiRouter();
        new ServiceEndpoints(control, new LocalEngineClient(() -> null), new ReadHandlers(null)).register(routes);
        return run(
                user,
                () -> new Result(
                        routes.dispatch(new DefaultHeadersExchange(exchange, Map.of()), ApiPath.of(path)),
                        exchange.text()));
    }

    /** Creates or updates one service, as a step of {@code docker stack deploy}. */
    public void dockerDeploy(ServiceSpec spec, Optional<Service> existing, List<String> deployed) {
        Result result = run(ADMIN, () -> {
            control.leader()
                    .call(leader -> existing.isEmpty()
                            ? leader.createService(CreateServiceRequest.newBuilder()
                                    .setSpec(spec)
                                    .addAllDeployedServices(deployed)
                                    .build())
                            : leader.updateService(UpdateServiceRequest.newBuilder()
                                    .setId(existing.get().getId())
                                    .setVersion(existing.get().getMeta().getVersion())
                                    .setSpec(spec)
                                    .addAllDeployedServices(deployed)
                                    .build()));
            return new Result(true, "");
        });
        if (!result.succeeded()) {
            throw new IllegalStateException(result.output());
        }
    }

    private Result run(Principal user, Principal.Work<Result, IOException> work) {
        Instant deadline = time.now().plus(MAX_WAIT);
        AtomicReference<Result> result = new AtomicReference<>();
        time.runUntil(() -> time.now().isAfter(deadline), () -> {
            try {
                result.set(user.run(work));
            } catch (SkepException e) {
                result.set(new Result(false, "Error: " + e.line()));
            } catch (InterruptedException e) {
                result.set(new Result(false, "^C"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return result.get();
    }

    @Override
    public void close() {
        Lifecycle.call(control, "close");
        channel.shutdownNow();
        server.shutdownNow();
    }
}
