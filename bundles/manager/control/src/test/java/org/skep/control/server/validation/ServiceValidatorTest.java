package org.skep.control.server.validation;

import static org.skep.control.server.validation.InvalidSpecCases.bad;
import static org.skep.control.server.validation.InvalidSpecCases.container;
import static org.skep.control.server.validation.InvalidSpecCases.port;
import static org.skep.control.server.validation.InvalidSpecCases.volume;

import com.google.protobuf.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Driver;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.GenericRuntimeSpec;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkAttachmentSpec;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;

class ServiceValidatorTest {

    private static final Duration NEGATIVE =
            Duration.newBuilder().setSeconds(-1).build();

    private static void step(ServiceSpec.Builder spec) {
        spec.getTaskBuilder().addPreStartBuilder();
    }

    private static void relativeStep(ServiceSpec.Builder spec) {
        spec.getTaskBuilder().addPreStartBuilder().addCommand("migrate").setDir("app");
    }

    private static void jobWithStep(ServiceSpec.Builder spec) {
        spec.setGlobalJob(GlobalJob.getDefaultInstance());
        spec.getTaskBuilder().addPreStartBuilder().addCommand("migrate");
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                bad(
                        "no runtime",
                        "INVALID_ARGUMENT",
                        "no container",
                        s -> s.getTaskBuilder().clearRuntime()),
                bad(
                        "attachment",
                        "NOT_SUPPORTED",
                        "network attachment runtime",
                        s -> s.getTaskBuilder().setAttachment(NetworkAttachmentSpec.getDefaultInstance())),
                bad(
                        "generic runtime",
                        "NOT_SUPPORTED",
                        "wasm",
                        s -> s.getTaskBuilder()
                                .setGeneric(GenericRuntimeSpec.newBuilder().setKind("wasm"))),
                bad(
                        "name with slash",
                        "INVALID_NAME",
                        "n/me",
                        s -> s.getAnnotationsBuilder().setName("n/me")),
                bad(
                        "name too long",
                        "INVALID_NAME",
                        "63",
                        s -> s.getAnnotationsBuilder().setName("n".repeat(64))),
                bad(
                        "label without key",
                        "INVALID_LABEL",
                        "label",
                        s -> s.getAnnotationsBuilder().putLabels("", "x")),
                bad(
                        "restart delay",
                        "INVALID_RESTART_POLICY",
                        "delay",
                        s -> s.getTaskBuilder().getRestartBuilder().setDelay(NEGATIVE)),
                bad(
                        "restart window",
                        "INVALID_RESTART_POLICY",
                        "window",
                        s -> s.getTaskBuilder().getRestartBuilder().setWindow(NEGATIVE)),
                bad(
                        "restart attempts",
                        "INVALID_RESTART_POLICY",
                        "attempts",
                        s -> s.getTaskBuilder().getRestartBuilder().setMaxAttempts(-1)),
                bad(
                        "restart condition",
                        "INVALID_RESTART_POLICY",
                        "condition",
                        s -> s.getTaskBuilder().getRestartBuilder().setConditionValue(9)),
                bad("empty step", "INVALID_PRE_START", "step 1 has nothing to run", ServiceValidatorTest::step),
                bad("step directory", "INVALID_ARGUMENT", "step 1: working", ServiceValidatorTest::relativeStep),
                bad(
                        "volume of only a step",
                        "INVALID_PRE_START",
                        "the service does not mount volume other",
                        s -> s.getTaskBuilder()
                                .addPreStartBuilder()
                                .addCommand("migrate")
                                .getOverridesBuilder()
                                .addContainerFields("mounts")
                                .getContainerBuilder()
                                .addMountsBuilder()
                                .setType(Mount.Type.VOLUME)
                                .setSource("other")
                                .setTarget("/other")),
                bad("job with step", "INVALID_PRE_START", "jobs may not", ServiceValidatorTest::jobWithStep),
                bad("too large", "TOO_LARGE", "262144", s -> container(s).addArgs("a".repeat(1 << 20))),
                bad(
                        "update delay",
                        "INVALID_UPDATE_CONFIG",
                        "delay",
                        s -> s.getUpdateBuilder().setDelay(NEGATIVE)),
                bad(
                        "update monitor",
                        "INVALID_UPDATE_CONFIG",
                        "monitor",
                        s -> s.getUpdateBuilder().setMonitor(NEGATIVE)),
                bad(
                        "update ratio",
                        "INVALID_UPDATE_CONFIG",
                        "ratio",
                        s -> s.getUpdateBuilder().setMaxFailureRatio(1.01f)),
                bad(
                        "ratio that is none",
                        "INVALID_UPDATE_CONFIG",
                        "ratio",
                        s -> s.getUpdateBuilder().setMaxFailureRatio(Float.NaN)),
                bad(
                        "rollback ratio",
                        "INVALID_UPDATE_CONFIG",
                        "rollback",
                        s -> s.getRollbackBuilder().setMaxFailureRatio(-0.1f)),
                bad(
                        "rollback of rollback",
                        "INVALID_UPDATE_CONFIG",
                        "rolled back",
                        s -> s.getRollbackBuilder().setFailureAction(UpdateConfig.FailureAction.ROLLBACK)),
                bad(
                        "negative replicas",
                        "INVALID_REPLICAS",
                        "negative",
                        s -> s.getReplicatedBuilder().setReplicas(-1)),
                bad(
                        "huge replicas",
                        "INVALID_REPLICAS",
                        "too many",
                        s -> s.getReplicatedBuilder().setReplicas(1L << 40)),
                bad("no mode", "INVALID_MODE", "mode", ServiceSpec.Builder::clearMode),
                bad("target port 0", "INVALID_PORT", "0", s -> port(s, 80, 0)),
                bad("huge target port", "INVALID_PORT", "65536", s -> port(s, 80, 65536)),
                bad("huge published port", "INVALID_PORT", "4294967295", s -> port(s, -1, 80)),
                bad("port twice", "INVALID_PORT", "twice", s -> {
                    port(s, 8080, 80);
                    port(s, 8080, 81);
                }),
                bad(
                        "no address",
                        "INVALID_PORT",
                        "not an IP address",
                        s -> s.getEndpointBuilder()
                                .addPorts(ManagerFixture.port(80, PortConfig.PublishMode.HOST).toBuilder()
                                        .setHostIp("localhost"))),
                bad(
                        "one address of every host",
                        "INVALID_PORT",
                        "cannot be bound to the host address 127.0.0.1",
                        s -> s.getEndpointBuilder()
                                .addPorts(ManagerFixture.port(80, PortConfig.PublishMode.INGRESS).toBuilder()
                                        .setHostIp("127.0.0.1"))),
                bad(
                        "ingress with dnsrr",
                        "INVALID_PORT",
                        "dnsrr",
                        s -> s.getEndpointBuilder()
                                .setMode(EndpointSpec.ResolutionMode.DNSRR)
                                .addPorts(ManagerFixture.port(80, PortConfig.PublishMode.INGRESS))),
                bad(
                        "job with update config",
                        "INVALID_UPDATE_CONFIG",
                        "jobs may not have an update config",
                        s -> s.setGlobalJob(GlobalJob.getDefaultInstance())
                                .setUpdate(UpdateConfig.getDefaultInstance())),
                bad(
                        "job with rollback config",
                        "INVALID_UPDATE_CONFIG",
                        "jobs may not have a rollback config",
                        s -> s.setReplicatedJob(job(1, 1)).setRollback(UpdateConfig.getDefaultInstance())),
                bad(
                        "negative completions",
                        "INVALID_REPLICAS",
                        "total completions -1 must not be negative",
                        s -> s.setReplicatedJob(job(1, -1))),
                bad(
                        "negative concurrency",
                        "INVALID_REPLICAS",
                        "max concurrent -2 must not be negative",
                        s -> s.setReplicatedJob(job(-2, 1))),
                bad(
                        "job that never runs",
                        "INVALID_REPLICAS",
                        "max concurrent is 0, so none of the 3 tasks can run (at least 1",
                        s -> s.setReplicatedJob(job(0, 3))),
                bad(
                        "huge job",
                        "INVALID_REPLICAS",
                        "too many (at most 1000000",
                        s -> s.setReplicatedJob(job(1, 1_000_001))),
                bad(
                        "update max wait",
                        "INVALID_UPDATE_CONFIG",
                        "update max wait -1s must not be negative",
                        s -> s.getUpdateBuilder().setMaxWait(NEGATIVE)),
                bad(
                        "update parallelism",
                        "INVALID_UPDATE_CONFIG",
                        "parallelism -1",
                        s -> s.getUpdateBuilder().setParallelism(-1)),
                bad(
                        "update action",
                        "INVALID_UPDATE_CONFIG",
                        "pause, continue or rollback",
                        s -> s.getUpdateBuilder().setFailureActionValue(9)),
                bad(
                        "update order",
                        "INVALID_UPDATE_CONFIG",
                        "stop-first or start-first",
                        s -> s.getUpdateBuilder().setOrderValue(9)),
                bad(
                        "log driver",
                        "INVALID_LOG_DRIVER",
                        "\"\" is not a log driver",
                        s -> s.getTaskBuilder().setLogDriver(Driver.getDefaultInstance())),
                bad(
                        "log option",
                        "INVALID_LOG_DRIVER",
                        "has no name",
                        s -> s.getTaskBuilder()
                                .setLogDriver(
                                        Driver.newBuilder().setName("json-file").putOptions("", "x"))));
    }

    @Test
    void acceptsLogOptionsWithoutDriver() {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        spec.getTaskBuilder().getLogDriverBuilder().putOptions("max-size", "1m");

        ServiceValidator.check(spec.build());
    }

    @ParameterizedTest
    @MethodSource
    void refused(String code, String fragment, Consumer<ServiceSpec.Builder> change) {
        InvalidSpecCases.assertRefused(code, fragment, change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"name", "n-me", "n_me", "n-m-e", "n--d", "N1"})
    void acceptsNames(String name) {
        ServiceValidator.check(ManagerFixture.spec(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"_nam", ".nam", "-nam", "nam-", "n/me", "n&me", "////", "", " ", "n\nme", "é"})
    void refusesNames(String name) {
        ManagerFixture.assertRefused("INVALID_NAME", "name", () -> ServiceValidator.check(ManagerFixture.spec(name)));
    }

    @Test
    void acceptsJobs() {
        ServiceValidator.check(ManagerFixture.spec("job").toBuilder()
                .setReplicatedJob(job(2, 5))
                .build());
        ServiceValidator.check(ManagerFixture.spec("job").toBuilder()
                .setReplicatedJob(job(0, 0))
                .build());
        ServiceValidator.check(ManagerFixture.spec("job").toBuilder()
                .setGlobalJob(GlobalJob.getDefaultInstance())
                .build());
    }

    @Test
    void acceptsAGlobalServiceWithEverythingThatIsSupported() {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder().setGlobal(GlobalService.getDefaultInstance());
        container(spec)
                .addEnv("A=b=c")
                .addEnv("PLAIN")
                .setDir("/srv")
                .setStopSignal("SIGRTMIN+3")
                .addCapabilityAdd("NET_ADMIN")
                .addMounts(volume("data", "/data"))
                .addMounts(volume("", "/anonymous"))
                .addMounts(volume("/etc", "/host/etc").setType(Mount.Type.BIND));
        container(spec).getHealthcheckBuilder().addTest("CMD-SHELL").addTest("true");
        spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role == manager");
        port(spec, 8080, 80);
        port(spec, 0, 81);

        ServiceValidator.check(spec.build());
    }

    private static ReplicatedJob job(long concurrent, long total) {
        return ReplicatedJob.newBuilder()
                .setMaxConcurrent(concurrent)
                .setTotalCompletions(total)
                .build();
    }
}
