package io.stoker.server.port;

/// Hears when a controller begins and ends to lead, on the brain's thread, after the views show it.
@FunctionalInterface
public interface LeadListener {

    /// @param leads whether it leads now
    void leads(boolean leads);
}
