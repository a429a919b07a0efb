package org.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TaskPortsTest {

    private static Annotations routes(String label) {
        return Annotations.newBuilder().putLabels("skep.route", label).build();
    }

    @Test
    void findsThePortsOfBothForms() {
        String label = "a.test:8000 a.test/api:9000,tls=off host=b.test,target=81,path=/x target=82,host=c.test";

        assertThat(TaskPorts.of(routes(label))).containsExactly(81, 82, 8000, 9000);
    }

    @Test
    void ignoresRedirectsAndInvalidPorts() {
        String label = "host=a.test,redirect=https://b.test:8443 a.test:0 a.test:70000 a.test:http a.test";

        assertThat(TaskPorts.any(routes(label))).isFalse();
    }

    @Test
    void storedPortsApplyOnlyWhileTheLabelIsUnchanged() {
        Annotations.Builder service = routes("a.test:80").toBuilder()
                .addTaskPorts(LabelPorts.newBuilder()
                        .setLabel("skep.route")
                        .setValue("a.test:80")
                        .addPorts(8080));

        assertThat(TaskPorts.of(service.build())).containsExactly(8080);
        assertThat(TaskPorts.of(service.putLabels("skep.route", "a.test:81").build()))
                .containsExactly(81);
    }

    @Test
    void preStartStepHasNoPorts() {
        Task.Builder task = Task.newBuilder().setServiceAnnotations(routes("a.test:80"));

        assertThat(TaskPorts.of(task.build())).containsExactly(80);
        assertThat(TaskPorts.of(task.setPreStartStep(1).build())).isEmpty();
    }

    @Test
    void onlyANewPortRequiresNewTasks() {
        Annotations none = Annotations.getDefaultInstance();

        assertThat(TaskPorts.added(none, routes("a.test:80"))).isTrue();
        assertThat(TaskPorts.added(routes("a.test:80"), routes("a.test:81"))).isTrue();
        assertThat(TaskPorts.added(routes("a.test:80"), routes("b.test:80"))).isFalse();
        assertThat(TaskPorts.added(routes("a.test:80"), none)).isFalse();
    }
}
