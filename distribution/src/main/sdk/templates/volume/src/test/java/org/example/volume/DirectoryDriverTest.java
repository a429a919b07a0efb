package org.example.volume;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.VolumeDriverContract;
import org.skep.api.volume.VolumeDriver;

/** Inherits the tests that every volume driver must pass. */
class DirectoryDriverTest extends VolumeDriverContract {

    @TempDir
    Path root;

    private VolumeDriver driver;

    @BeforeEach
    void start() {
        driver = new DirectoryDriver(root);
    }

    @Override
    protected VolumeDriver driver() {
        return driver;
    }

    @Override
    protected VolumeDriver restarted() {
        start();
        return driver;
    }

    @Override
    protected Map<String, String> options() {
        return Map.of();
    }
}
