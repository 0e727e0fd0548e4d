package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The evctl at a path. With a null or empty path, the jar's own evctl, which is extracted below the folder. */
record Binary(String path, Path folder) {
    Process start(ProcessBuilder builder, List<String> arguments) throws IOException {
        boolean own = path == null || path.isEmpty();
        // An absolute path is never looked up in PATH.
        Path program = own ? extract() : Path.of(path).toAbsolutePath();
        List<String> words = new ArrayList<>(List.of(program.toString()));
        words.addAll(arguments);
        try {
            return builder.command(words).start();
        } catch (IOException e) {
            String advice = own
                ? "if the folder is mounted noexec, set evctl.folder to another folder, or evctl.binary to an installed evctl"
                : "check evctl.binary and EVCTL_BINARY";
            throw new IOException(e.getMessage() + ": " + advice, e);
        }
    }

    private Path extract() throws IOException {
        String platform = platform();
        String resource = "bin/" + platform + "/evctl";
        try (InputStream checksum = Binary.class.getResourceAsStream(resource + ".sha256")) {
            if (checksum == null) {
                throw new IOException("this jar has no evctl for " + platform + ": set evctl.binary or EVCTL_BINARY to an installed evctl");
            }
            String suffix = platform.startsWith("windows") ? ".exe" : "";
            String name = "evctl-" + new String(checksum.readAllBytes(), UTF_8).strip() + suffix;
            return PrivateFolder.extract(folder, name, () -> Binary.class.getResourceAsStream(resource));
        }
    }

    /** Returns the system and the processor in Go's spelling. */
    private static String platform() {
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT).split(" ")[0];
        String processor = System.getProperty("os.arch");
        return system.replace("mac", "darwin") + "-" + processor.replace("x86_64", "amd64").replace("aarch64", "arm64");
    }
}
