package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** The child's command line. Each start extracts the files that are missing, since a cleaner may remove them. */
final class Command {
    private static final String CLASSPATH = "classpath:";

    private final String binary;
    private final Path folder;
    private final List<String> flags;
    private final String bundle;
    private final ClassLoader application = Thread.currentThread().getContextClassLoader();

    /** The binary is null for the jar's own. The bundle is null if a registry is the only source. */
    Command(String binary, Path folder, String bundle, List<String> flags) {
        this.binary = binary;
        this.folder = folder;
        this.flags = List.copyOf(flags);
        this.bundle = bundle;
    }

    /** Names the source of the schemas. A registry's address may hold a password, so it is left out. */
    String source() {
        return bundle == null ? "the registry" : "the bundle " + bundle;
    }

    Process start() throws IOException {
        // An absolute path is never looked up in PATH.
        Path program = binary == null ? ownBinary() : Path.of(binary).toAbsolutePath();
        List<String> words = new ArrayList<>(List.of(program.toString(), "serve", "--stdio"));
        if (bundle != null) {
            words.add("--bundle=" + bundleFile());
        }
        words.addAll(flags);
        try {
            return new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException e) {
            String advice = binary == null
                ? "if the folder is mounted noexec, set evctl.folder to another folder, or evctl.binary to an installed evctl"
                : "check evctl.binary and EVCTL_BINARY";
            throw new IOException(e.getMessage() + ": " + advice, e);
        }
    }

    private String bundleFile() throws IOException {
        if (!bundle.startsWith(CLASSPATH)) {
            return bundle;
        }
        byte[] content = readResource(bundle.substring(CLASSPATH.length()));
        String name = "bundle-" + UUID.nameUUIDFromBytes(content) + ".zip";
        return PrivateFolder.extract(folder, name, () -> new ByteArrayInputStream(content)).toString();
    }

    private Path ownBinary() throws IOException {
        String platform = platform();
        String resource = "bin/" + platform + "/evctl";
        try (InputStream checksum = Command.class.getResourceAsStream(resource + ".sha256")) {
            if (checksum == null) {
                throw new IOException("this jar has no evctl for " + platform + ": set evctl.binary or EVCTL_BINARY to an installed evctl");
            }
            String suffix = platform.startsWith("windows") ? ".exe" : "";
            String name = "evctl-" + new String(checksum.readAllBytes(), UTF_8).strip() + suffix;
            return PrivateFolder.extract(folder, name, () -> Command.class.getResourceAsStream(resource));
        }
    }

    /** Returns the system and the processor in Go's spelling. */
    private static String platform() {
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT).split(" ")[0];
        String processor = System.getProperty("os.arch");
        return system.replace("mac", "darwin") + "-" + processor.replace("x86_64", "amd64").replace("aarch64", "arm64");
    }

    private byte[] readResource(String path) throws IOException {
        String name = path.startsWith("/") ? path.substring(1) : path;
        boolean inApplication = application != null && application.getResource(name) != null;
        ClassLoader loader = inApplication ? application : Command.class.getClassLoader();
        try (InputStream in = loader.getResourceAsStream(name)) {
            if (in == null) {
                throw new IOException("the class path has no " + name + ": put the bundle into src/main/resources");
            }
            return in.readAllBytes();
        }
    }
}
