package io.github.evctl;

/** The record could not be checked, and must not be sent. A later attempt may succeed. */
public final class NoVerdictException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoVerdictException(String reason) {
        super("no verdict: " + reason);
    }
}
