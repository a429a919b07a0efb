package org.skep.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Generates the man pages from the help texts of the programs and commands. */
public final class ManualPages {

    private static final int WIDTH = 76;

    private ManualPages() {}

    /** @param args the output directory and the version */
    public static void main(String... args) throws Exception {
        Path directory = Path.of(args[0]);
        StringBuilder clientPage = new StringBuilder(section("DESCRIPTION", HelpTexts.client()));
        clientPage.append(".SH COMMANDS\n");
        HelpTexts.byCommand(WIDTH)
                .forEach((name, usage) -> clientPage
                        .append(".SS ")
                        .append(escaped(name))
                        .append('\n')
                        .append(preformatted(usage)));
        clientPage.append(section("SEE ALSO", "skepd(8)"));
        write(directory.resolve("man1/skep.1"), "command-line client for Skep", args[1], clientPage.toString());
        write(
                directory.resolve("man8/skepd.8"),
                "Skep node daemon",
                args[1],
                section("DESCRIPTION", HelpTexts.daemon()) + section("SEE ALSO", "skep(1)"));
    }

    private static void write(Path page, String summary, String version, String body) throws IOException {
        String[] nameAndSection = page.getFileName().toString().split("\\.");
        Files.createDirectories(page.getParent());
        Files.writeString(
                page,
                ".TH " + nameAndSection[0].toUpperCase(Locale.ROOT) + " " + nameAndSection[1] + " \"\" \"Skep "
                        + version + "\"\n" + ".SH NAME\n" + nameAndSection[0] + " \\- " + summary + "\n" + body);
    }

    private static String section(String title, String text) {
        return ".SH " + title + "\n" + preformatted(text);
    }

    private static String preformatted(String text) {
        return ".nf\n" + escaped(text.strip()).replaceAll("(?m)^([.'])", "\\\\&$1") + "\n.fi\n";
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }
}
