package io.github.evctl;

/** What became of a record. */
public enum Result {
    /** The record is valid. */
    VALID,
    /** The record is invalid, and the caller got an exception. */
    REFUSED,
    /** The record is invalid, and the validator only observes. */
    OBSERVED,
    /** There was no verdict. If the outcome has no error, the record needs none: it is a dead letter, or its topic is unchecked. */
    UNCHECKED,
    /** The observing queue was full or closed. */
    SKIPPED
}
