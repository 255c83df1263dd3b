package io.stoker.spec.site;

import io.stoker.model.JobSpec;
import io.stoker.model.QueueAdmission;
import io.stoker.model.feature.JobQueues;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The accounts, users and QOS of `sacctmgr`'s dump.
final class SiteAccounts {
    private static final String ROOT = "root";

    /// The priority that the highest QOS adds.
    private static final int QOS_POINTS = 250;

    /// @param qos those that its users may name
    /// @param members its users; in parentheses where it is not their default
    private record Account(String path, SiteLine line, Set<String> qos, Set<String> members) {}

    private final Map<String, Account> accounts = new LinkedHashMap<>();
    private final Map<String, SiteLine> qosLines = new TreeMap<>();
    private final Map<String, Set<String>> usersOfQos = new TreeMap<>();
    private final Set<String> users = new TreeSet<>();

    SiteAccounts(List<SiteLine> lines) {
        accounts.put(ROOT, new Account("", new SiteLine(""), Set.of(), new TreeSet<>()));
        Account parent = root();
        for (SiteLine line : lines) {
            line.take("Description");
            line.take("Organization");
            if (line.is("QOS")) {
                qosLines.put(name(line, "QOS"), line);
            } else if (line.is("Cluster")) {
                line.take("Cluster");
                line.take("Fairshare");
                parent = new Account("", line, qos(line, Set.of()), new TreeSet<>());
                accounts.put(ROOT, parent);
            } else if (line.is("Parent")) {
                parent =
                        Optional.ofNullable(accounts.get(name(line, "Parent")))
                                .orElseThrow(() ->
                                        line.wrong("an account of an earlier line", "Parent"));
            } else if (line.is("Account")) {
                String name = name(line, "Account");
                String path = parent.path().isEmpty() ? name : parent.path() + "/" + name;
                accounts.put(
                        name, new Account(path, line, qos(line, parent.qos()), new TreeSet<>()));
            } else {
                user(line, parent);
            }
        }
    }

    private Account root() {
        return Optional.ofNullable(accounts.get(ROOT)).orElseThrow();
    }

    static String name(SiteLine line, String key) {
        return line.take(key)
                .filter(name -> name.matches("\\w[\\w.@+-]{0,63}"))
                .orElseThrow(() -> line.wrong("a name of up to 64 letters, digits and _.@+-", key));
    }

    /// A list with `+` or `-` changes the inherited one, and any other replaces it.
    private static Set<String> qos(SiteLine line, Set<String> inherited) {
        List<String> words =
                line.take("QOS").map(text -> List.of(text.split(","))).orElse(List.of());
        Set<String> all =
                new TreeSet<>(
                        words.stream().allMatch(word -> word.matches("[+-].*"))
                                ? inherited
                                : Set.of());
        for (String word : words) {
            if (word.startsWith("-")) {
                all.remove(word.substring(1));
            } else if (word.matches("\\+?\\w[\\w.@+-]{0,63}")) {
                all.add(word.replaceFirst("^\\+", ""));
            }
        }
        return all;
    }

    private void user(SiteLine line, Account account) {
        String name = name(line, "User");
        boolean usual =
                line.take("DefaultAccount")
                        .map(accounts::get)
                        .map(account::equals)
                        .orElse(line.take("DefaultAccount").isEmpty());
        account.members().add(usual ? name : QueueAdmission.secondary(name));
        users.add(name);
        qos(line, account.qos())
                .forEach(qos -> usersOfQos.computeIfAbsent(qos, _ -> new TreeSet<>()).add(name));
        if (!line.take("Fairshare").orElse("1").matches("1|parent|2147483647")) {
            line.note("left out: users have no shares of their own", "Fairshare");
        }
    }

    /// {@return the users of these accounts and of those below them}
    Set<String> usersOf(Collection<String> names) {
        Set<String> found = new TreeSet<>();
        accounts.values().stream()
                .filter(account ->
                        List.of(account.path().split("/")).stream().anyMatch(names::contains))
                .forEach(account ->
                        account.members()
                                .forEach(member -> found.add(QueueAdmission.userOf(member))));
        return found;
    }

    boolean isEmpty() {
        return accounts.size() == 1;
    }

    Optional<SiteLine> qosLine(String name) {
        return Optional.ofNullable(qosLines.get(name));
    }

    /// Adds a queue for each account whose name no partition has, and for each QOS.
    void addTo(Map<String, SiteQueue> queues, List<String> notes) {
        Set<String> partitions = Set.copyOf(queues.keySet());
        accounts.forEach((name, account) -> {
            if (partitions.contains(account.path().split("/")[0])) {
                account.line()
                        .note(
                                "left out: a partition has the name of this account or of one above it",
                                "Account");
            } else if (!account.path().isEmpty()) {
                queues.put(account.path(), queue(account));
            }
        });
        long highest =
                qosLines.values().stream()
                        .mapToLong(line -> line.number("Priority").orElse(0L))
                        .max()
                        .orElse(0);
        Set<String> names = new TreeSet<>(qosLines.keySet());
        names.addAll(usersOfQos.keySet());
        for (String name : names) {
            var queue = new SiteQueue();
            SiteLine line = qosLine(name).orElse(new SiteLine(""));
            queue.limitsOfQos(line);
            long points =
                    highest == 0
                            ? 0
                            : Math.ceilDiv(
                                    QOS_POINTS * line.number("Priority").orElse(0L), highest);
            if (name.equals("normal") && queue.isEmpty() && points == 0) {
                continue;
            }
            queue.set("--priority", JobSpec.NORMAL_PRIORITY + points);
            Set<String> members = usersOfQos.getOrDefault(name, Set.of());
            if (!name.equals("normal") && !members.equals(users)) {
                queue.members(members, line, "QOS");
            }
            if (!qosLines.containsKey(name)) {
                notes.add(
                        "QOS %s: no file defines it, so it has no limits; save `sacctmgr --parsable2 show qos` in the folder"
                                .formatted(name));
            }
            queues.put(JobQueues.QOS_PREFIX + name, queue);
        }
    }

    private SiteQueue queue(Account account) {
        var queue = new SiteQueue();
        queue.members(account.members(), account.line(), "Account");
        // Slurm's limits for each user pass from an account to those below it.
        queue.limitsOfUsers(root().line());
        for (String name : account.path().split("/")) {
            Optional.ofNullable(accounts.get(name))
                    .ifPresent(above -> queue.limitsOfUsers(above.line()));
        }
        queue.limitsOfAccount(
                account.line(),
                accounts.values().stream()
                        .anyMatch(other -> other.path().startsWith(account.path() + "/")));
        return queue;
    }
}
