package org.skep.simulation.release;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.skep.api.swarm.Controller;
import org.skep.backup.file.Backup;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.restore.RestoredState;
import org.skep.backups.restore.UnfinishedUpdates;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.content.ContentMethods;
import org.skep.control.server.endpoint.ControlGrpcService;
import org.skep.ingress.PasswordController;
import org.skep.ingress.RouteController;
import org.skep.ingress.RouteExtension;
import org.skep.ingress.RouteSecrets;
import org.skep.ingress.release.ClosedPortCheck;
import org.skep.plugin.host.PluginSwarm;
import org.skep.protocol.Cluster;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.access.CallerIdentity;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DeployStackRequest;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.releases.CanaryOptions;
import org.skep.rules.IngressNetwork;
import org.skep.rules.Revisions;
import org.skep.store.inventory.Inventory;
import org.skep.testkit.FakeNodeQueries;

/** A simulated swarm with the plug-ins for routes, canaries and Git, which users reach through the Control API. */
final class Shop implements AutoCloseable {
    static final String ADMIN = "ann";
    static final String LIMITED = "ci";

    final SimulatedSwarm swarm = SimulatedSwarm.create();
    final PluginSwarm ingress = swarm.plugin("ingress");
    final PluginSwarm git = swarm.plugin("git");

    private final Controller gitController;
    private final RouteExtension routes = new RouteExtension(ingress, bindings -> Set.of());
    private final CanaryOptions canaries = new CanaryOptions();
    private final RouteSecrets secrets = new RouteSecrets(ingress);
    private final Server server;
    private final ManagedChannel channel;

    Shop(Controller gitController) throws IOException, InterruptedException {
        this.gitController = gitController;
        String name = UUID.randomUUID().toString();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new ControlGrpcService(swarm.fixture.control()))
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .propagateCauseWithStatus(true)
                .build();
        swarm.serviceExtensions.add("ingress", routes);
        swarm.serviceExtensions.add("releases", canaries);
        swarm.extensions.secrets().plugins().add("ingress", secrets);
        swarm.store.write(tx -> tx.create(IngressNetwork.create()));
        PluginResource.Builder names = PluginResources.newBuilder("ingress", PluginResources.SETTING, "internal-names");
        names.getValueBuilder().setText("*.test");
        swarm.store.write(tx -> tx.create(names.build()));
        setLimitedRole(UserRole.USER_ROLE_OPERATOR);
        swarm.join("host1");
        swarm.join("host2");
        startPlugins();
    }

    void startPlugins() {
        swarm.start("ingress", new RouteController());
        swarm.start("ingress", new PasswordController());
        swarm.start("ingress", new ClosedPortCheck(new FakeNodeQueries(node -> Optional.empty()), tasks -> Map.of()));
        swarm.start("git", gitController);
    }

    void setLimitedRole(UserRole role) {
        Cluster.Builder cluster =
                swarm.view().cluster().orElseThrow().toBuilder().clearAccess();
        cluster.getAccessBuilder().addUsersBuilder().setId("1").setName(ADMIN).setRole(UserRole.USER_ROLE_ADMIN);
        cluster.getAccessBuilder()
                .addLimitedUsersBuilder()
                .setId("2")
                .setName(LIMITED)
                .setRole(role)
                .addStacks("shop*");
        swarm.store.write(tx -> tx.update(cluster.build()));
    }

    LeaderStub as(String user) {
        Metadata headers = new Metadata();
        headers.put(
                CallAuthorization.HEADER,
                CallerIdentity.newBuilder()
                        .setUser(user)
                        .setRole(user.equals(ADMIN) ? UserRole.USER_ROLE_ADMIN : UserRole.USER_ROLE_OPERATOR)
                        .setSwarmUser(true)
                        .setLimited(user.equals(LIMITED))
                        .build());
        return new LeaderStub(ControlGrpc.newBlockingV2Stub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    private static Requester by(String user) {
        return Requester.newBuilder().setUser(user).build();
    }

    List<StackChange> deploy(String user, StackSpec.Builder spec, boolean prune, String commit) {
        String stack = Stacks.nameOf(spec.getServices(0).getAnnotations());
        DeployStackRequest request = DeployStackRequest.newBuilder()
                .setStack(stack)
                .setSpec(spec)
                .setPrune(prune)
                .setCommit(commit)
                .setBy(by(user))
                .build();
        return as(user).list(leader -> leader.deployStack(request), StackChangeList::getChangesList);
    }

    void rollBackStack(String user, String stack) {
        RollbackStackRequest request = RollbackStackRequest.newBuilder()
                .setStack(stack)
                .setBy(by(user))
                .build();
        as(user).list(leader -> leader.rollbackStack(request), StackChangeList::getChangesList);
    }

    List<StackChange> restoreStack(String user, String stack, BackupContent backup) {
        Backup objects = new RestoredState(new UnfinishedUpdates(backup).rollBack())
                .forStack(stack, SimulatedSwarm.TARGET, swarm.view());
        RestoreObjectsRequest request = RestoreObjectsRequest.newBuilder()
                .setClusterId(objects.cluster().getId())
                .addAllObjects(Inventory.of(objects.objects()).toList())
                .setStack(stack)
                .setBy(by(user))
                .build();
        return as(user).list(leader -> leader.restoreObjects(request), StackChangeList::getChangesList);
    }

    Service web() {
        return swarm.view().services().named(ShopFiles.WEB).orElseThrow();
    }

    void updateWeb(String user, Consumer<ServiceSpec.Builder> change) {
        UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder()
                .setId(web().getId())
                .setVersion(web().getMeta().getVersion())
                .setSpec(web().getSpec())
                .setBy(by(user));
        change.accept(request.getSpecBuilder());
        as(user).call(leader -> leader.updateService(request.build()));
    }

    void rollBackWeb(String user) {
        as(user).call(leader -> leader.rollbackService(RollbackServiceRequest.newBuilder()
                .setId(web().getId())
                .setVersion(web().getMeta().getVersion())
                .setBy(by(user))
                .build()));
    }

    void updateContent(String user, ContentMethods<?, ?, ?> methods, String name, String content) {
        long newest = as(user).list(methods.history(), LeaderStub.reference(name), ContentList::getContentsList)
                .get(0)
                .getNumber();
        as(user).call(
                        methods.update(),
                        UpdateContentRequest.newBuilder()
                                .setId(name)
                                .setAfter(newest)
                                .setData(ByteString.copyFromUtf8(content))
                                .setBy(by(user))
                                .build());
    }

    List<Revision> history() {
        return Revisions.of(swarm.view(), Revisions.ofStack(ShopFiles.STACK));
    }

    /** Returns the running tasks; none if the service does not exist. */
    List<Task> tasks(String service) {
        return swarm.view().tasks().all().stream()
                .filter(task -> task.getServiceAnnotations().getName().equals(service))
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .sorted(Comparator.comparing(Task::getSlot))
                .toList();
    }

    void crash(Task task) {
        Task.Builder failed = task.toBuilder();
        failed.getStatusBuilder()
                .setState(TaskState.FAILED)
                .setTimestamp(Times.timestamp(swarm.now()))
                .setAppliedAt(Times.timestamp(swarm.now()));
        swarm.store.write(tx -> tx.update(failed.build()));
    }

    void loseNodeOf(Task task) throws InterruptedException {
        for (NodeStatus.State state : List.of(NodeStatus.State.DOWN, NodeStatus.State.READY)) {
            swarm.changeNode(task.getNodeId(), node -> node.getStatusBuilder().setState(state));
            swarm.advance(Duration.ofSeconds(5));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
        swarm.serviceExtensions.remove(routes);
        swarm.serviceExtensions.remove(canaries);
        swarm.extensions.secrets().plugins().remove(secrets);
        ingress.close();
        git.close();
        swarm.close();
    }
}
