package io.github.evctl;

/** What a validator does with a record that is not known to be valid. */
public enum Mode {
    /** Wait for the verdict, and throw unless the record is valid. */
    ENFORCE,
    /** Return at once, and report the verdict to the listener. */
    OBSERVE
}
