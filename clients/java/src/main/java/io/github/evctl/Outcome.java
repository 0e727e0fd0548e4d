package io.github.evctl;

import java.util.List;

/**
 * What a {@link Listener} learns about a record.
 *
 * @param topic the record's topic; empty for an outbox row
 * @param result what became of the record
 * @param error an {@link InvalidRecordException}, a {@link NoVerdictException}, or null
 * @param warnings the rules that a valid record breaks
 */
public record Outcome(String topic, Result result, RuntimeException error, List<String> warnings) { }
