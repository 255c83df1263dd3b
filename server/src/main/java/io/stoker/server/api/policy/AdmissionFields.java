package io.stoker.server.api.policy;

import io.stoker.api.policy.AdmissionRules;
import io.stoker.model.access.User;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.access.UnixAccounts;
import io.stoker.server.http.SettingFields;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A queue's admission rules in requests and replies.
public record AdmissionFields(Views views, Optional<IssuerConfig> issuer) {

    static AdmissionRules shown(QueueSpec queue) {
        return SettingFields.show(
                QueueSettings.TABLE, "admission", queue, Map.of(), AdmissionRules.class);
    }

    /// {@return the values that the object `admission` names}
    public Map<String, String> read(String queue, Fields fields) {
        Map<String, String> values = SettingFields.read(QueueSettings.TABLE, "admission", fields);
        fields.finish();
        requireGroups(queue, values, fields);
        return values;
    }

    /// Notes a problem for each new member that is an unknown group.
    public void requireGroups(String queue, Map<String, String> values, Fields fields) {
        // A group that has since been deleted must not block other changes of the members.
        List<String> known = views.admission(queue).members();
        values.getOrDefault("admission.members", "")
                .lines()
                .filter(member -> member.startsWith("@") && !known.contains(member))
                .forEach(member -> requireGroup(fields, member.substring(1)));
    }

    /// An issuer has no list of groups, so its groups are known from grants and from sign-ins.
    private void requireGroup(Fields fields, String group) {
        boolean ofIssuer =
                !group.equals("*")
                                && issuer.stream()
                                        .flatMap(one -> one.grants().stream())
                                        .anyMatch(grant -> grant.group().equals(group))
                        || views.resources(User.KIND, User.class).stream()
                                .anyMatch(user -> user.issuerGroups().contains(group));
        try {
            if (!ofIssuer && !UnixAccounts.isGroup(group)) {
                fields.wrong(
                        "members",
                        "expected a known group, found @%s; check `getent group` on the controller%s"
                                .formatted(
                                        group,
                                        issuer.isEmpty()
                                                ? ""
                                                : ", or for an OIDC group let one of its members sign in first"));
            }
        } catch (IOException failed) {
            fields.wrong(
                    "members",
                    "the group @%s cannot be looked up: %s".formatted(group, failed.getMessage()));
        }
    }
}
