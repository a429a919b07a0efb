package org.skep.plugin.host;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.protocol.Times;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.Revisions;

/** Presents the releases of stacks to plug-ins. */
final class ReleaseInfos {
    private ReleaseInfos() {}

    static List<ReleaseInfo> of(List<Revision> revisions) {
        return revisions.stream()
                .map(ReleaseInfos::of)
                .sorted(Comparator.comparing(ReleaseInfo::stack)
                        .thenComparing(ReleaseInfo::number, Comparator.reverseOrder()))
                .toList();
    }

    private static ReleaseInfo of(Revision revision) {
        StackRelease release = revision.getRelease();
        ReleaseInfo.Result result = switch (release.getResult()) {
            case IN_PROGRESS -> ReleaseInfo.Result.IN_PROGRESS;
            case SUCCEEDED -> ReleaseInfo.Result.SUCCEEDED;
            case FAILED -> ReleaseInfo.Result.FAILED;
            case ROLLED_BACK -> ReleaseInfo.Result.ROLLED_BACK;
            case SUPERSEDED, ABORTED -> ReleaseInfo.Result.SUPERSEDED;
            case UNKNOWN, UNRECOGNIZED -> ReleaseInfo.Result.UNKNOWN;
        };
        return new ReleaseInfo(
                Revisions.stackOf(revision),
                revision.getNumber(),
                Times.instant(revision.getMeta().getCreatedAt()),
                release.hasFinishedAt() ? Optional.of(Times.instant(release.getFinishedAt())) : Optional.empty(),
                revision.getBy().getUser(),
                release.getCommit(),
                revision.getRollbackTo() != 0,
                result,
                release.getReason());
    }
}
