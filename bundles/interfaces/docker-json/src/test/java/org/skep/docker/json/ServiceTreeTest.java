package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import com.google.protobuf.Timestamp;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.JobStatus;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.Version;
import org.skep.template.Nanoseconds;

class ServiceTreeTest {

    private static final ServiceSpec WEB = ServiceSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName("web"))
            .setReplicated(ReplicatedService.newBuilder().setReplicas(1))
            .setTask(TaskSpec.newBuilder()
                    .setContainer(ContainerSpec.newBuilder().setImage("alpine:3")))
            .build();

    @SuppressWarnings("unchecked")
    private static Object at(ServiceSpec spec, String... path) {
        Object value =
                ServiceTree.withDefaults(Service.newBuilder().setSpec(spec).build());
        for (String step : path) {
            value = ((Map<String, Object>) value).get(step);
        }
        return value;
    }

    private static ServiceSpec read(String json) {
        return ServiceTree.spec(JsonReader.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void insertsDefaults() {
        Map<String, Object> update = Map.of(
                "Parallelism",
                1L,
                "FailureAction",
                "pause",
                "Monitor",
                new Nanoseconds(5_000_000_000L),
                "MaxFailureRatio",
                BigDecimal.ZERO,
                "Order",
                "stop-first");
        assertThat(at(WEB, "Spec", "UpdateConfig")).isEqualTo(update);
        assertThat(at(WEB, "Spec", "RollbackConfig")).isEqualTo(update);
        assertThat(at(WEB, "Spec", "TaskTemplate", "RestartPolicy"))
                .isEqualTo(Map.of("Condition", "any", "Delay", new Nanoseconds(5_000_000_000L), "MaxAttempts", 0L));
        assertThat(at(WEB, "Spec", "TaskTemplate", "Resources"))
                .isEqualTo(Map.of("Limits", Map.of(), "Reservations", Map.of()));
        assertThat(at(WEB, "Spec", "TaskTemplate", "ContainerSpec", "StopGracePeriod"))
                .isEqualTo(new Nanoseconds(10_000_000_000L));
        assertThat(at(WEB, "Spec", "TaskTemplate", "ContainerSpec", "Init")).isEqualTo(false);
    }

    @Test
    void writesJobStatus() {
        Service job = Service.newBuilder()
                .setSpec(WEB.toBuilder()
                        .setReplicatedJob(
                                ReplicatedJob.newBuilder().setMaxConcurrent(2).setTotalCompletions(4)))
                .setJobStatus(JobStatus.newBuilder()
                        .setJobIteration(Version.newBuilder().setIndex(3))
                        .setLastExecution(Timestamp.newBuilder().setSeconds(60)))
                .build();
        assertThat(ServiceTree.of(job).get("JobStatus"))
                .isEqualTo(Map.of("JobIteration", Map.of("Index", 3L), "LastExecution", "1970-01-01T00:01:00Z"));
        assertThat(ServiceTree.withDefaults(job).get("Spec"))
                .asInstanceOf(MAP)
                .doesNotContainKeys("UpdateConfig", "RollbackConfig");
    }

    @Test
    void readsMinimalSpec() {
        assertThat(read("{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'alpine:3'}}}"))
                .isEqualTo(WEB);
    }

    @Test
    void readsNamesInAnyCaseAndIgnoresUnknownOnes() {
        assertThat(read("""
            {'name':'web','mode':{'replicated':{}},'Later':{'than':['we','know']},
            'TASKTEMPLATE':{'containerspec':{'Image':'alpine:3','User':null},'Resources':{'Limits':{}},
            'Placement':{},'Runtime':'container'},'EndpointSpec':{'Mode':'vip'}}
            """)).isEqualTo(WEB);
    }

    @Test
    void readsEmptyPolicy() {
        ServiceSpec spec = read("{'TaskTemplate':{'RestartPolicy':{}},'UpdateConfig':{},'Mode':{'ReplicatedJob':{}}}");

        assertThat(spec.getTask().getRestart())
                .isEqualTo(RestartPolicy.newBuilder()
                        .setCondition(RestartCondition.ANY)
                        .build());
        assertThat(spec.hasUpdate()).isTrue();
        assertThat(spec.getUpdate()).isEqualTo(UpdateConfig.getDefaultInstance());
        assertThat(spec.getReplicatedJob().getTotalCompletions()).isEqualTo(1);
        assertThat(read("{'Mode':{'ReplicatedJob':{'MaxConcurrent':3}}}")
                        .getReplicatedJob()
                        .getTotalCompletions())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"TaskTemplate":{"RestartPolicy":{"Condition":"sometimes"}}} | TaskTemplate.RestartPolicy.Condition: 'sometimes' is not one of none, on-failure, any
        {"TaskTemplate":{"ContainerSpec":{"Env":["A=1",2]}}}         | TaskTemplate.ContainerSpec.Env[1]: '2' is not a string
        {"TaskTemplate":{"ContainerSpec":{"Mounts":[{"Type":"x"}]}}} | TaskTemplate.ContainerSpec.Mounts[0].Type: 'x' is not one of bind, volume, tmpfs, npipe, cluster
        {"TaskTemplate":{"ContainerSpec":{"Args":"a b"}}}            | TaskTemplate.ContainerSpec.Args: 'a b' is not a list
        {"TaskTemplate":{"Placement":[]}}                            | TaskTemplate.Placement: a list is not an object
        {"Mode":{"Replicated":{"Replicas":-1}}}                      | Mode.Replicated.Replicas: '-1' is not an integer from 0 to 18446744073709551615
        {"Mode":{"Replicated":{"Replicas":1.5}}}                     | Mode.Replicated.Replicas: '1.5' is not an integer from 0 to 18446744073709551615
        {"Mode":{"Replicated":{},"Global":{}}}                       | Mode: Replicated and Global are set
        {"EndpointSpec":{"Ports":[{"TargetPort":"80"}]}}             | EndpointSpec.Ports[0].TargetPort: '80' is not an integer from 0 to 2147483647
        {"Labels":{"a":1}}                                           | Labels.a: '1' is not a string
        {"TaskTemplate":{"PluginSpec":{"Name":"x"}}}                 | TaskTemplate.PluginSpec is not supported yet
        {"TaskTemplate":{"Runtime":"plugin"}}                        | TaskTemplate.Runtime: 'plugin' is not container, the only runtime that Skep supports
        [1]                                                          | a list is not an object
        """)
    void reportsInvalidSpecInOneLine(String json, String message) {
        assertThatThrownBy(() -> ServiceTree.spec(JsonReader.read(json.getBytes(StandardCharsets.UTF_8))))
                .isInstanceOf(SkepException.class)
                .hasMessage(message);
    }
}
