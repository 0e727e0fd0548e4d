package io.github.evctl;

/** Learns the outcome of each record, for metrics. Several threads may call a listener at once. */
@FunctionalInterface
public interface Listener {
    /** Takes one outcome. An exception of this method is logged, and never reaches the sender. */
    void onResult(Outcome outcome);
}
