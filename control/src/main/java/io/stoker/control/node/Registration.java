package io.stoker.control.node;

/// What a node registered with: its incarnation, and which registration of it that was. The state
/// keeps both in one text, `INCARNATION#NUMBER`, or the incarnation alone where nobody counts.
///
/// @param number 0 where nobody counts
public record Registration(String incarnation, long number) {

    private static final int MOST_DIGITS = 18;

    public static Registration read(String text) {
        int mark = text.lastIndexOf('#');
        String digits = text.substring(mark + 1);
        boolean counted =
                mark >= 0
                        && !digits.isEmpty()
                        && digits.length() <= MOST_DIGITS
                        && digits.chars().allMatch(one -> one >= '0' && one <= '9');
        return counted
                ? new Registration(text.substring(0, mark), Long.parseLong(digits))
                : new Registration(text, 0);
    }

    /// {@return the text that the state keeps}
    public String text() {
        return number == 0 ? incarnation : incarnation + '#' + number;
    }

    /// {@return whether the agent remembers what it did before}
    public boolean sameLife(Registration other) {
        return incarnation.equals(other.incarnation) || text().equals(other.text());
    }

    /// {@return whether it was long under way, and a newer one of the same agent came first}
    public boolean overtakenBy(Registration last) {
        return number != 0 && incarnation.equals(last.incarnation) && number <= last.number;
    }
}
