package org.skep.shell.commands.stats;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.DecimalSize;

/**
 * A task's resource usage, formatted as in {@code docker stats}.
 *
 * @param previous the previous sample, used to compute rates; empty if there is none
 * @param current the current sample; empty if the node did not report one
 */
record TaskStatsRow(Task task, String hostname, Optional<Usage> previous, Optional<Usage> current) {

    private static final String UNKNOWN = "--";

    /** Returns the CPU usage, where 100 means one fully used core. */
    double cpuPercent() {
        if (previous.isEmpty() || current.isEmpty()) {
            return 0;
        }
        long elapsedNanos = Duration.between(
                        Times.instant(previous.get().getTime()),
                        Times.instant(current.get().getTime()))
                .toNanos();
        long usedCpuNanos = current.get().getCpuNanos() - previous.get().getCpuNanos();
        return elapsedNanos <= 0 || usedCpuNanos <= 0 ? 0 : 100.0 * usedCpuNanos / elapsedNanos;
    }

    String cpu() {
        return previous.isEmpty() || current.isEmpty() ? UNKNOWN : percent(cpuPercent());
    }

    String memory() {
        return current.map(usage ->
                        ByteSize.print(usage.getMemoryBytes()) + " / " + ByteSize.print(usage.getMemoryLimitBytes()))
                .orElse(UNKNOWN + " / " + UNKNOWN);
    }

    String memoryPercent() {
        return current.filter(usage -> usage.getMemoryLimitBytes() > 0)
                .map(usage -> percent(100.0 * usage.getMemoryBytes() / usage.getMemoryLimitBytes()))
                .orElse(UNKNOWN);
    }

    String network() {
        return pair(current.map(Usage::getReceivedBytes), current.map(Usage::getSentBytes));
    }

    String disk() {
        return pair(current.map(Usage::getReadBytes), current.map(Usage::getWrittenBytes));
    }

    String processes() {
        return current.map(usage -> Long.toString(usage.getProcesses())).orElse(UNKNOWN);
    }

    private static String percent(double value) {
        return String.format(Locale.ROOT, "%.2f%%", value);
    }

    private static String pair(Optional<Long> first, Optional<Long> second) {
        return first.map(DecimalSize::print).orElse(UNKNOWN) + " / "
                + second.map(DecimalSize::print).orElse(UNKNOWN);
    }
}
