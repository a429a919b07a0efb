package org.skep.runtime.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Identifies a process even if its PID is reused.
 *
 * @param startTime the start time in clock ticks since boot
 * @param bootId the boot ID of the host when the process started
 */
record ProcessIdentity(long pid, long startTime, String bootId) {

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int START_TIME_FIELD = 19;
    private static final int STATE_FIELD = 0;

    /** @param text "PID START_TIME" */
    static ProcessIdentity parse(String text, String bootId) {
        String[] parts = text.split(" ");
        return new ProcessIdentity(Long.parseLong(parts[0]), Long.parseLong(parts[1]), bootId);
    }

    boolean isAlive() {
        try {
            return bootId.equals(Files.readString(BOOT_ID).strip()) && startTime == currentStartTime();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the start time of the process that has this PID now, or -1 for a zombie. */
    private long currentStartTime() throws IOException {
        String[] fields = HostInfo.stat(Path.of("/proc", Long.toString(pid)));
        return fields[STATE_FIELD].equals("Z") ? -1 : Long.parseLong(fields[START_TIME_FIELD]);
    }
}
