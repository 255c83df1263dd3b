package io.stoker.model.command;

import java.util.List;

/// Changes queues, the policy, prices, reservations and pools together, all or none.
///
/// @param parts each is decided against the state that the earlier ones leave behind
public record ApplySettings(long at, List<Command> parts) implements Command {

    public static final int MAX_PARTS = 10_000;

    public ApplySettings {
        parts = List.copyOf(parts);
        if (parts.size() > MAX_PARTS) {
            throw new IllegalArgumentException(
                    "expected at most %d changes, found %d; split the file"
                            .formatted(MAX_PARTS, parts.size()));
        }
        if (!parts.stream().allMatch(ApplySettings::isSetting)) {
            throw new IllegalArgumentException("parts: expected only changes of settings");
        }
    }

    /// {@return the parts of such a command, and any other command alone}
    public static List<Command> partsOf(Command command) {
        return command instanceof ApplySettings all ? all.parts : List.of(command);
    }

    private static boolean isSetting(Command part) {
        return switch (part) {
            case ChangeSettings c ->
                    c.kind() == ChangeSettings.Kind.QUEUE || c.kind() == ChangeSettings.Kind.POLICY;
            case DeleteQueue _,
                    CreateReservation _,
                    DeleteReservation _,
                    PriceCommand _,
                    PoolCommand.PutPool _,
                    PoolCommand.DeletePool _,
                    PoolCommand.NumberPoolNodes _ ->
                    true;
            default -> false;
        };
    }
}
