package io.github.evctl;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The child's command line. Each start extracts the files that are missing, since a cleaner may remove them. */
final class Command {
    private static final String CLASSPATH = "classpath:";

    private final Binary binary;
    private final Path folder;
    private final List<String> flags;
    private final String bundle;
    private final ClassLoader application = Thread.currentThread().getContextClassLoader();

    /** The bundle is null if a registry is the only source. */
    Command(Binary binary, Path folder, String bundle, List<String> flags) {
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
        List<String> words = new ArrayList<>(List.of("serve", "--stdio"));
        if (bundle != null) {
            words.add("--bundle=" + bundleFile());
        }
        words.addAll(flags);
        return binary.start(new ProcessBuilder().redirectError(ProcessBuilder.Redirect.INHERIT), words);
    }

    private String bundleFile() throws IOException {
        if (!bundle.startsWith(CLASSPATH)) {
            return bundle;
        }
        byte[] content = readResource(bundle.substring(CLASSPATH.length()));
        String name = "bundle-" + UUID.nameUUIDFromBytes(content) + ".zip";
        return PrivateFolder.extract(folder, name, () -> new ByteArrayInputStream(content)).toString();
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
