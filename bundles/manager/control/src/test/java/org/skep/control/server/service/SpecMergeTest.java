package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.GlobalService;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;

class SpecMergeTest {
    private static ServiceSpec spec(String image, String... env) {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        spec.getTaskBuilder().getContainerBuilder().setImage(image).addAllEnv(List.of(env));
        return spec.build();
    }

    private static ServiceSpec routed(String routes) {
        ServiceSpec.Builder spec = spec("app").toBuilder();
        spec.getAnnotationsBuilder().putLabels("skep.route", routes);
        return spec.build();
    }

    @Test
    void keepsIndependentElementsOfAList() {
        assertThat(SpecMerge.revert(
                        spec("app:2", "A=2", "B=1", "NEW=1"),
                        spec("app:1", "A=1", "B=1", "OLD=1"),
                        spec("app:2", "A=2", "NEW=1", "MANUAL=1")))
                .isEqualTo(spec("app:1", "A=1", "OLD=1", "MANUAL=1"));
    }

    @Test
    void onlyARollbackUndoesASecondChangeOfTheSameSetting() {
        assertThat(SpecMerge.revert(spec("app:2"), spec("app:1"), spec("app:3")))
                .isEqualTo(spec("app:1"));
        assertThat(SpecMerge.carry(spec("app:2"), spec("app:1"), spec("app:3"))).isEqualTo(spec("app:3"));
    }

    @Test
    void doesNotMixCommandsOrModes() {
        Function<String, ServiceSpec.Builder> running = command -> {
            ServiceSpec.Builder spec = spec("app").toBuilder();
            spec.getTaskBuilder().getContainerBuilder().addAllArgs(List.of(command.split(" ")));
            return spec;
        };
        ServiceSpec old = running.apply("run old")
                .setGlobal(GlobalService.getDefaultInstance())
                .build();
        ServiceSpec.Builder current = running.apply("run new -v");
        current.getReplicatedBuilder().setReplicas(5);

        assertThat(SpecMerge.revert(running.apply("run new").build(), old, current.build()))
                .isEqualTo(old);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a:80,auth=x | a:80 | a:80 a/b:80,auth=y    | a:80,auth=x a/b:80,auth=y
        a:80,auth=x | a:80 | a:80,sticky=true      | a:80,auth=x,sticky=true
        a:80,auth=x | a:80 | a:80,auth=y           | a:80,auth=y
        a:80        | a:81 | a:81,allow=1,allow=2  | host=a,target=80,allow=1,allow=2
        a:80,auth=x | a:80 | host=a,target=80,b=c  | host=a,target=80,auth=x,b=c
        a:80 c:80   | b:80 c:80 | b:80             | a:80
        a:80,auth=x | a:80 | a:80 b:80             | a:80,auth=x b:80,auth=x
        a:80,allow=1,allow=2 | a:80 | a:80 a/b:80  | a:80,allow=1,allow=2 a/b:80,allow=1,allow=2
        a:80,auth=x | a:80 | a:80 b,redirect=a     | a:80,auth=x b,redirect=a
        a:80,auth=x | a:81,auth=x | a:81,auth=x b:80 | a:80,auth=x b:80
        a:80 a/p:80,auth=x | a:80 | a:80 a/q:80    | a:80 a/p:80,auth=x a/q:80
        a:80 a/p:80,auth=x | a:80 | a:80 b:80      | a:80 a/p:80,auth=x b:80,auth=x
        """)
    void mergesRoutesByAddressAndOption(String old, String released, String current, String expected) {
        assertThat(SpecMerge.revert(routed(released), routed(old), routed(current)))
                .isEqualTo(routed(expected));
    }

    @Test
    void mergedRoutesHaveTaskPortsWithoutThePlugin() {
        ServiceSpec merged = SpecMerge.revert(routed("a:81"), routed("a:80"), routed("a:81 b:82"));

        assertThat(TaskPorts.of(merged.getAnnotations())).containsExactly(80, 82);
    }
}
