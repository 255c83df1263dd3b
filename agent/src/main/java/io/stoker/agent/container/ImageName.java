package io.stoker.agent.container;

/// An image's name as enroot spells it: `[docker://][USER@][REGISTRY#]IMAGE[:TAG]`.
public record ImageName(String given) {

    /// {@return the name as podman spells it; the node's own login takes the user's place}
    public String local() {
        return given.replaceFirst("^(docker|dockerd|podman)://", "")
                .replaceFirst("^[^#/]*@(?!sha256:)", "")
                .replaceFirst("#/?", "/")
                .replace(":sha256:", "@sha256:");
    }

    /// {@return the name with its registry, which is Docker Hub where it names none}
    public String full() {
        String name = local().replaceFirst("^(registry-1\\.|index\\.)?docker\\.io/", "");
        if (name.matches("(localhost|[^/]*[.:][^/]*)/.*")) {
            return name;
        }
        return (name.contains("/") ? "docker.io/" : "docker.io/library/") + name;
    }
}
