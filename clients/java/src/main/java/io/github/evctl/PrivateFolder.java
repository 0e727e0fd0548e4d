package io.github.evctl;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/** A folder of one user for extracted files. A file's name identifies its content, so all processes share one copy. */
final class PrivateFolder {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    private static final Duration KEEP_UNUSED = Duration.ofHours(1);

    private PrivateFolder() { }

    /** Returns the file of that name in the user's folder below parent. A missing file is written first. */
    static synchronized Path extract(Path parent, String name, Supplier<InputStream> content) throws IOException {
        try {
            Path folder = open(parent.toAbsolutePath());
            Path file = folder.resolve(name);
            if (!Files.exists(file)) {
                removeUnused(folder);
                write(file, content);
            }
            file.toFile().setLastModified(System.currentTimeMillis());
            return file;
        } catch (IOException e) {
            throw new IOException("cannot extract a file into " + parent + " (" + e + "): set evctl.folder to a writable folder", e);
        }
    }

    private static Path open(Path parent) throws IOException {
        UserPrincipal user = currentUser(parent);
        Path folder = parent.resolve("evctl-java-" + user.getName().replaceAll("\\W", "_"));
        boolean posix = parent.getFileSystem().supportedFileAttributeViews().contains("posix");
        try {
            return posix
                ? Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER_ONLY))
                : Files.createDirectory(folder);
        } catch (FileAlreadyExistsException e) {
            boolean owned = Files.isDirectory(folder, NOFOLLOW_LINKS) && Files.getOwner(folder).equals(user);
            if (!owned || posix && !Files.getPosixFilePermissions(folder).equals(OWNER_ONLY)) {
                throw new IOException(folder + " is not private to this user", e);
            }
            return folder;
        }
    }

    // The property user.name is "?" in a container whose user has no name.
    private static UserPrincipal currentUser(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        Path probe = Files.createTempFile(parent, "evctl", null);
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    private static void write(Path file, Supplier<InputStream> content) throws IOException {
        Path partial = Files.createTempFile(file.getParent(), "partial", null);
        try {
            try (InputStream in = content.get(); OutputStream out = Files.newOutputStream(partial)) {
                in.transferTo(out);
            }
            partial.toFile().setExecutable(true);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (!Files.exists(file)) { // Windows cannot replace a copy that another process has just started
                throw e;
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    // A running child needs none of its files.
    private static void removeUnused(Path folder) {
        long limit = System.currentTimeMillis() - KEEP_UNUSED.toMillis();
        File[] unused = folder.toFile().listFiles(file -> file.lastModified() < limit);
        for (File file : Objects.requireNonNullElse(unused, new File[0])) {
            file.delete();
        }
    }
}
