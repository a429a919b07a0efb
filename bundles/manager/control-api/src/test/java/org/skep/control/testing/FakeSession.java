package org.skep.control.testing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.Session;

/** A session that captures a command's output. */
public final class FakeSession implements Session {

    private Role role = Role.ADMIN;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final PrintStream outStream = new PrintStream(out, true, StandardCharsets.UTF_8);
    private final PrintStream errStream = new PrintStream(err, true, StandardCharsets.UTF_8);
    private final Map<String, byte[]> files = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private InputStream in = InputStream.nullInputStream();
    private Screen screen;
    /** Not null while a command has the terminal in raw mode. */
    public volatile Runnable resized;

    public final List<String> auditEvents = new CopyOnWriteArrayList<>();
    private String secret = "";

    public FakeSession file(String name, String content) {
        files.put(name, content.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    public FakeSession variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Sets the answer to prompts. */
    public FakeSession typing(String answer) {
        secret = answer;
        return this;
    }

    /** Sets the standard input or the terminal input. */
    public FakeSession input(InputStream input) {
        in = input;
        return this;
    }

    public FakeSession screen(int width, int height) {
        screen = new Screen() {
            @Override
            public int width() {
                return width;
            }

            @Override
            public int height() {
                return height;
            }

            @Override
            public boolean colour() {
                return false;
            }

            @Override
            public Keys raw(Runnable whenResized) {
                resized = whenResized;
                return new Keys() {
                    @Override
                    public InputStream in() {
                        return in;
                    }

                    @Override
                    public void close() {
                        resized = null;
                    }
                };
            }
        };
        return this;
    }

    public String stdout() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public String stderr() {
        return err.toString(StandardCharsets.UTF_8);
    }

    public FakeSession as(Role other) {
        role = other;
        return this;
    }

    @Override
    public String user() {
        return "ada";
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public String origin() {
        return "local";
    }

    @Override
    public InputStream in() {
        return in;
    }

    @Override
    public PrintStream out() {
        return outStream;
    }

    @Override
    public PrintStream err() {
        return errStream;
    }

    @Override
    public Optional<Screen> screen() {
        return Optional.ofNullable(screen);
    }

    @Override
    public Optional<String> environment(String name) {
        return Optional.ofNullable(environment.get(name));
    }

    @Override
    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public String secret(String question) {
        return secret;
    }

    @Override
    public void audit(String event, Map<String, Object> details) {
        auditEvents.add(event + " " + new TreeMap<>(details));
    }

    @Override
    public void write(String file, byte[] content) {
        files.put(file, content);
    }

    @Override
    public InputStream open(String file) {
        return new ByteArrayInputStream(read(file, Integer.MAX_VALUE));
    }

    @Override
    public byte[] read(String file, int limit) {
        if (!files.containsKey(file)) {
            throw SkepException.user("NO_SUCH_FILE", "no such file: " + file, "");
        }
        return files.get(file);
    }
}
