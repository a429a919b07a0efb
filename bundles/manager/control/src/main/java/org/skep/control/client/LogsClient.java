package org.skep.control.client;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.LeaderStub;
import org.skep.control.Logs;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Times;
import org.skep.protocol.control.ReadLogsMessage;
import org.skep.protocol.control.ReadLogsRequest;

/** Reads log lines that the leader collects and sorts. If the leader is lost, resumes on the new leader. */
record LogsClient(LeaderStub api) implements Logs {

    @Override
    public void read(String reference, Query query, Consumer<List<LogMessage>> sink, Consumer<String> warnings)
            throws InterruptedException {
        LogResumeTracker position = new LogResumeTracker(query);
        Consumer<List<LogMessage>> newLines =
                lines -> sink.accept(lines.stream().filter(position::add).toList());
        List<String> reportedWarnings = new ArrayList<>();
        boolean leaderLost = true;
        while (leaderLost) {
            ReadLogsRequest request = request(reference, position.next());
            // Do not repeat warnings that the previous leader already sent.
            List<String> reportedEarlier = new ArrayList<>(reportedWarnings);
            leaderLost = !readAll(request, newLines, warning -> {
                if (!reportedEarlier.remove(warning)) {
                    reportedWarnings.add(warning);
                    warnings.accept(warning);
                }
            });
        }
    }

    /** @return false if the leader was lost before the end */
    private boolean readAll(ReadLogsRequest request, Consumer<List<LogMessage>> lines, Consumer<String> warnings)
            throws InterruptedException {
        BlockingClientCall<?, ReadLogsMessage> messages = api.stub().readLogs(request);
        try {
            while (messages.hasNext()) {
                ReadLogsMessage message = messages.read();
                lines.accept(message.getLinesList());
                message.getWarningsList().forEach(warnings);
            }
            return true;
        } catch (StatusException e) {
            SkepException error = LeaderStub.toException(e);
            if (!error.code().equals(ErrorCodes.LEADER_LOST)) {
                throw error;
            }
            return false;
        } finally {
            messages.cancel("the log reader has finished", null);
        }
    }

    private static ReadLogsRequest request(String reference, Query query) {
        ReadLogsRequest.Builder request = ReadLogsRequest.newBuilder()
                .setReference(reference)
                .setFollow(query.follow())
                .setTail(query.tail())
                .setGrep(query.grep())
                .setIncludeArchive(query.includeArchive());
        if (query.since().isAfter(Instant.EPOCH)) {
            request.setSince(Times.timestamp(query.since()));
        }
        if (!query.until().equals(Instant.MAX)) {
            request.setUntil(Times.timestamp(query.until()));
        }
        return request.build();
    }
}
