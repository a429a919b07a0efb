package org.skep.control;

import org.skep.protocol.FileTarget;

/** The path, owner and mode of a secret or config that a service's reference leaves out. */
public final class FileDefaults {

    private static final String ROOT_ID = "0";
    private static final int DEFAULT_MODE = 0444;

    private FileDefaults() {}

    /** @param name the name of the secret or config */
    public static FileTarget apply(FileTarget file, String name) {
        return FileTarget.newBuilder()
                .setName(file.getName().isEmpty() ? name : file.getName())
                .setUid(file.getUid().isEmpty() ? ROOT_ID : file.getUid())
                .setGid(file.getGid().isEmpty() ? ROOT_ID : file.getGid())
                .setMode(file.getMode() == 0 ? DEFAULT_MODE : file.getMode())
                .build();
    }
}
