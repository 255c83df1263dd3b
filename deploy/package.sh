#!/usr/bin/env bash
# Packs a build and a Java runtime into an archive and, where their tools exist, a Debian package and an RPM.
# Also writes the Python wheel and the portable client. Prints their paths.
# usage: deploy/package.sh BUILD JDK      (`./stoker package` builds first, and calls this)
set -euo pipefail
umask 022
build="$1" jdk="$2"
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
dist="$PWD/target/dist"
mkdir -p "$dist"
work="$(mktemp -d "$dist/work.XXXXXX")"
trap 'rm -rf "$work"' EXIT

version="$(./stoker version --client | sed -n '1s/^stoker \([^ ]*\).*/\1/p')"
top="stoker-${version:?}"
tree="$work/$top"
payload="$work/payload"

# The first without a known flaw that concerns Stoker: SECURITY.md.
minimum_jdk=25.0.5.1
jdk_version="$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release")"
if ! printf '%s\n' "$minimum_jdk" "$jdk_version" | sort -CV; then
    echo "stoker: warning: the packages contain JDK $jdk_version from $jdk, which has known vulnerabilities" \
        "(SECURITY.md). Before you publish them, delete target/stoker and pack with a JAVA_HOME of $minimum_jdk or later." >&2
fi

mkdir -p "$payload" "$tree"/{bin,builds,plugins,examples}
cp -R "$build"/{lib,bench,lib.list,bench.list,commit} "$payload/"
# Three libraries bring native code for twenty platforms, 20 MiB that this archive can never use.
machine="$(uname -m)"
if command -v zip >/dev/null && [[ $machine = x86_64 || $machine = aarch64 ]]; then
    for jar in "$payload"/lib/{sqlite-jdbc,zstd-jni}-*.jar; do
        zip -qd "$jar" '*.so' '*.dll' '*.dylib' -x "*/Linux*/$machine/*" "linux/${machine/x86_64/amd64}/*"
    done
    zip -qd "$payload"/lib/ratis-thirdparty-misc-*.jar 'META-INF/native/*' -x "*_${machine/aarch64/aarch_64}.so"
    # Only a browser's debugger reads source maps.
    for jar in "$payload"/lib/{chart.js,lit-html,redoc}-*.jar; do zip -qd "$jar" '*.map'; done
    # Stoker uses JGit only to read .gitignore.
    zip -qd "$payload"/lib/org.eclipse.jgit-*.jar org/eclipse/jgit/{api,diff,internal/storage,merge,revwalk,transport,treewalk}/'*'
    # A jar compresses each class alone. Stored plainly, the largest take a third less of the archive.
    for jar in "$payload"/lib/{ratis-thirdparty-misc,bcprov-jdk18on,s3,sdk-core,regions,kubernetes-model-core,guava,vertx-core}-[0-9]*.jar \
        "$payload"/lib/{stoker-protocol,protobuf-java,jackson-databind}-[0-9]*.jar; do
        mkdir "$work/classes"
        (cd "$work/classes" && "$jdk/bin/jar" -xf "$jar" && "$jdk/bin/jar" -tf "$jar" | zip -q0DX -nw ../plain.jar -@)
        mv "$work/plain.jar" "$jar"
        rm -r "$work/classes"
    done
fi
# jdeps also asks for java.desktop, which only unused corners of libraries need.
modules=java.base,java.naming,java.net.http,java.sql,jdk.jfr,jdk.management,jdk.unsupported,jdk.net,jdk.zipfs,jdk.jcmd
"$jdk/bin/jlink" --add-modules "$modules" --strip-java-debug-attributes --no-header-files --no-man-pages \
    --output "$payload/runtime"

# A build's folder is named by its content, so unpacking another version replaces no file that a process runs from.
id="$version-$(cd "$payload" && find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c1-12)"
mv "$payload" "$tree/builds/$id"
ln -s "builds/$id" "$tree/current"
cp stoker deploy/{resident,pam-adopt}.sh "$tree/bin/"
cp -R deploy/{systemd,apparmor,config,prometheus,grafana} "$tree/"
# The manual, and the files that it links to.
tar -cf - --exclude=target LICENSE ./*.md docs bench/*.md deploy/helm examples | tar -xf - -C "$tree"
echo "Agents load every jar in this folder when they start: see examples/custom-executor." >"$tree/plugins/README"
chmod -R u+w,go-w,a+rX "$tree"

# Sorted, `current` follows `builds`: it changes only when its build is complete. One time for all files keeps
# the start-up caches valid when the same build is unpacked again.
archive="$top-linux-$(uname -m).tar.gz"
tar -czf "$work/$archive" --sort=name --owner=0 --group=0 --numeric-owner --mtime='2026-01-01 00:00Z' -C "$work" "$top"
mv "$work/$archive" "$dist/"
echo "$dist/$archive"
wheel=$(python/wheel.sh "$version" "$jdk" "$dist")
client=$(deploy/client/package.sh "$version" "$build" "$jdk" "$dist")

root="$work/root"
mkdir -p "$root"/{opt,usr/bin,lib/systemd/system,etc/stoker}
# dpkg deletes the old version's files while its daemons still run. So postinst links `package` into `builds`.
mv "$tree/builds/$id" "$tree/package"
echo "$id" >"$tree/package/id"
rm "$tree/current"
mv "$tree"/systemd/* "$root/lib/systemd/system/"
mv "$tree"/config/* "$root/etc/stoker/"
rmdir "$tree"/{systemd,config}
mv "$tree" "$root/opt/stoker"
ln -s /opt/stoker/bin/stoker "$root/usr/bin/stoker"

if command -v dpkg-deb >/dev/null; then
    mkdir "$root/DEBIAN"
    install -m 755 deploy/debian/{postinst,prerm,postrm} "$root/DEBIAN/"
    printf '/etc/stoker/%s.yaml\n' controller agent gateway >"$root/DEBIAN/conffiles"
    architecture="$(dpkg --print-architecture)"
    sed -e "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$(du -sk "$root" | cut -f1)/" \
        deploy/debian/control >"$root/DEBIAN/control"
    package="stoker_${version}_$architecture.deb"
    dpkg-deb --root-owner-group -Zgzip -z1 --build "$root" "$work/$package" >/dev/null
    mv "$work/$package" "$dist/"
    echo "$dist/$package"
else
    echo "stoker: no Debian package, because there is no dpkg-deb" >&2
fi
if command -v rpmbuild >/dev/null; then
    deploy/rpm/package.sh "$version" "$root" "$dist"
else
    echo "stoker: no RPM, because there is no rpmbuild (package rpm-build, or rpm on Debian)" >&2
fi
echo "$wheel"
echo "$client"
