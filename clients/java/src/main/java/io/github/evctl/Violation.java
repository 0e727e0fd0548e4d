package io.github.evctl;

import java.io.Serializable;

/**
 * One way in which a record breaks a rule.
 *
 * @param rule the rule's id, such as {@code envelope/payload-valid}
 * @param field the JSON pointer of the field; empty for the whole record
 * @param message what is wrong; it may quote the record
 */
public record Violation(String rule, String field, String message) implements Serializable { }
