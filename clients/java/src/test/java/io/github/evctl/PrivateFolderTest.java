package io.github.evctl;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/** Extraction of the binary and the bundle. */
public class PrivateFolderTest {
    @Rule public final TemporaryFolder parent = new TemporaryFolder();

    @Test
    public void aFileIsWrittenOnceAndRemovedWhenUnused() throws IOException {
        Path old = extract("old", "first");
        assertTrue(Files.isExecutable(old));
        assertEquals("first", Files.readString(extract("old", "second")));
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        Path recent = extract("recent", "");
        extract("new", "");
        assertFalse(Files.exists(old));
        assertTrue(Files.exists(recent));
    }

    @Test
    public void aFolderThatOthersCanWriteIsRefused() throws IOException {
        Files.setPosixFilePermissions(extract("evctl", "").getParent(), PosixFilePermissions.fromString("rwxrwxrwx"));
        IOException error = assertThrows(IOException.class, () -> extract("evctl", ""));
        assertTrue(error.getMessage(), error.getMessage().contains("evctl.folder"));
    }

    @Test
    public void aLinkIsRefused() throws IOException {
        Path folder = extract("evctl", "").getParent();
        Files.createSymbolicLink(folder, Files.move(folder, folder.resolveSibling("elsewhere")));
        assertThrows(IOException.class, () -> extract("evctl", ""));
    }

    private Path extract(String name, String content) throws IOException {
        return PrivateFolder.extract(parent.getRoot().toPath(), name, () -> new ByteArrayInputStream(content.getBytes()));
    }
}
