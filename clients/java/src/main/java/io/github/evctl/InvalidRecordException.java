package io.github.evctl;

import java.util.List;

/** The record breaks its contract. Do not retry it. */
public final class InvalidRecordException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Violation[] violations;

    InvalidRecordException(List<Violation> violations) {
        super(describe(violations.get(0)));
        this.violations = violations.toArray(Violation[]::new);
    }

    /** Returns the rule of the first violation. */
    public String rule() {
        return violations[0].rule();
    }

    /** Returns the JSON pointer of the first violation. */
    public String field() {
        return violations[0].field();
    }

    /** Returns at least one violation, and at most 20. */
    public List<Violation> violations() {
        return List.of(violations);
    }

    private static String describe(Violation first) {
        String place = first.field().isEmpty() ? "" : " at " + first.field();
        return "invalid record" + place + ": " + first.message() + " [" + first.rule() + "]";
    }
}
