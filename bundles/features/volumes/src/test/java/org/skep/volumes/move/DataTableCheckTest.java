package org.skep.volumes.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Test;
import org.skep.api.check.Finding;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DataRowList;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRow.Result;

class DataTableCheckTest {
    @Test
    void reportsOnlyRowsThatNeedAnAction() {
        DataRowList.Builder rows = DataRowList.newBuilder();
        for (Result update : new Result[] {Result.KEEPS, Result.WAITS, Result.STARTS_EMPTY, Result.TWO_WRITERS}) {
            rows.addRows(DataRow.newBuilder()
                    .setUpdate(update)
                    .setDrain(Result.BLOCKS)
                    .setFailure(Result.WAITS)
                    .setRemedy("fix " + update));
        }
        FakeLeader leader = new FakeLeader().on(ControlGrpc.getListDataRowsMethod(), request -> rows.build());

        assertThat(new DataTableCheck(new StubControl(leader)).run())
                .extracting(Finding::error, Finding::fix)
                .containsExactly(tuple(false, "fix WAITS"), tuple(false, "fix TWO_WRITERS"));
    }
}
