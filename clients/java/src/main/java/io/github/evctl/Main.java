package io.github.evctl;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;

/** The entry point of java -jar: runs evctl with the arguments and streams of this process, and exits with evctl's code. */
final class Main {
    private static final int COULD_NOT_RUN = 3;

    private Main() { }

    public static void main(String[] arguments) throws InterruptedException {
        try {
            Process evctl = start(List.of(arguments));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                evctl.destroy();
                evctl.onExit().join();
            }));
            System.exit(evctl.waitFor());
        } catch (IOException | URISyntaxException e) {
            System.err.println("evctl: " + e.getMessage());
            System.exit(COULD_NOT_RUN);
        }
    }

    private static Process start(List<String> arguments) throws IOException, URISyntaxException {
        String path = System.getProperty("evctl.binary", System.getenv("EVCTL_BINARY"));
        Path folder = Path.of(System.getProperty("evctl.folder", System.getProperty("java.io.tmpdir")));
        Path jar = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        ProcessBuilder builder = new ProcessBuilder().inheritIO();
        builder.environment().put("EVCTL_JAR", jar.toString()); // evctl init writes a hook that runs this jar
        return new Binary(path, folder).start(builder, arguments);
    }
}
