package org.skep.node.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.skep.protocol.JobRun;
import org.skep.protocol.Service;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.Version;

class RestoredClusterStateTest {

    @Test
    void stopsOnlyTheActiveRunsOfAJob() {
        Service.Builder job = Service.newBuilder();
        job.getJobStatusBuilder()
                .addRuns(JobRun.newBuilder().setNumber(2).setState(JobRun.State.RUNNING))
                .addRuns(JobRun.newBuilder().setNumber(1).setState(JobRun.State.SUCCEEDED));

        Service restored = RestoredClusterState.withoutActiveRuns(job.build(), Instant.EPOCH);

        assertThat(restored.getJobStatus().getRunsList())
                .extracting(JobRun::getState)
                .containsExactly(JobRun.State.STOPPED, JobRun.State.SUCCEEDED);
    }

    @Test
    void keepsRevisionsOfCanaryApart() {
        Service.Builder service = Service.newBuilder()
                .setSpecVersion(Version.newBuilder().setIndex(9))
                .setPreviousSpecVersion(Version.newBuilder().setIndex(5));
        service.getUpdateStatusBuilder().getChecksBuilder().setStage(UpdateChecks.Stage.CANARIES_RUNNING);

        Service restored = RestoredClusterState.resetSpecVersion(service.build());

        assertThat(restored.getPreviousSpecVersion()).isNotEqualTo(restored.getSpecVersion());
    }
}
