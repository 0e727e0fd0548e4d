package io.github.evctl;

/** The validator could not start. The message names the cause, such as the bundle's file. */
public final class StartupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StartupException(String message) {
        super(message);
    }
}
