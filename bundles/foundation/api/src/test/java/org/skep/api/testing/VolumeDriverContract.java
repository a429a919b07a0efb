package org.skep.api.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** The contract tests for volume drivers. Extend this class, and supply the driver and valid options. */
public abstract class VolumeDriverContract {

    /** Returns the driver under test. Repeated calls return the same instance. */
    protected abstract VolumeDriver driver();

    /** Returns a new driver, as after a daemon crash and restart. {@link #driver} must return it from then on. */
    protected abstract VolumeDriver restarted();

    /** Returns options for a volume that can be mounted on this host. */
    protected abstract Map<String, String> options();

    @Test
    void acceptsValidOptions() {
        assertThatCode(() -> driver().validate(options())).doesNotThrowAnyException();
    }

    @Test
    void rejectsUnknownOption() {
        Map<String, String> options = new HashMap<>(options());
        options.put("colour", "blue");
        assertThatThrownBy(() -> driver().validate(options))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("colour")
                .hasMessageNotContaining("\n");
    }

    @Test
    void keepsDataFromTaskToTask() throws Exception {
        VolumeDescription volume = volume("data");
        Path first = driver().mount(volume, "task1");
        assertThat(first).isAbsolute().isDirectory();
        Files.writeString(first.resolve("greeting"), "hello");
        driver().unmount(volume, "task1");

        Path second = driver().mount(volume, "task2");
        assertThat(second.resolve("greeting")).hasContent("hello");
        driver().unmount(volume, "task2");
    }

    @Test
    void sharesAVolumeBetweenTasks() throws Exception {
        VolumeDescription volume = volume("shared");
        Path first = driver().mount(volume, "task1");
        Path second = driver().mount(volume, "task2");
        Files.writeString(first.resolve("greeting"), "hello");
        assertThat(second.resolve("greeting")).hasContent("hello");
        driver().unmount(volume, "task1");
        assertThat(second.resolve("greeting")).hasContent("hello");
        driver().unmount(volume, "task2");
    }

    @Test
    void isolatesVolumes() throws Exception {
        assertThat(driver().mount(volume("one"), "task1")).isNotEqualTo(driver().mount(volume("two"), "task1"));
        driver().unmount(volume("one"), "task1");
        driver().unmount(volume("two"), "task1");
    }

    @Test
    void isIdempotent() throws Exception {
        VolumeDescription volume = volume("again");
        Path path = driver().mount(volume, "task1");
        assertThat(driver().mount(volume, "task1")).isEqualTo(path);
        driver().unmount(volume, "task1");
        driver().unmount(volume, "task1");
        driver().unmount(volume("never"), "task1");
    }

    @Test
    void survivesARestart() throws Exception {
        VolumeDescription volume = volume("kept");
        Path path = driver().mount(volume, "task1");
        Files.writeString(path.resolve("greeting"), "hello");

        VolumeDriver restarted = restarted();
        assertThat(path.resolve("greeting")).hasContent("hello");
        assertThat(restarted.mount(volume, "task1")).isEqualTo(path);
        restarted.unmount(volume, "task1");
        restarted.remove(volume);
        restarted.remove(volume);
    }

    protected final VolumeDescription volume(String name) {
        return new VolumeDescription(name, options());
    }
}
