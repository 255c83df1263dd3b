#!/bin/bash
# An ordinary user with an empty home folder clones Stoker and starts the demo, while JDKs and Maven are hidden.
# piece: all 200s shared
# needs: git git
# needs: curl curl
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
if [[ ${1:-} != hidden ]]; then
  unshare --mount true 2>/dev/null || unavailable "hiding the JDKs needs root"
  require micromamba
  exec unshare --mount "$PWD/tests/system/bare-machine.sh" hidden
fi

# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
work=$(mktemp -d)
demo=
clean_up() {
  [[ -z $demo ]] || kill "$demo"
  wait
  ! mountpoint -q "$work/jdk" || umount "$work/jdk"
  rm -rf "$work"
}
on_exit clean_up
chmod 755 "$work"
mkdir "$work"/{home,path,jdk}
git clone -q "file://$PWD" "$work/home/stoker"
chown -R 65534:65534 "$work/home"
find /usr/bin/ /bin/ -maxdepth 1 ! -type d ! -name 'java*' ! -name 'mvn*' ! -name 'apt*' -exec ln -sf -t "$work/path" {} +
# A site may reach its packages through an authority of its own, which a downloaded JDK does not know.
cp -L "$JAVA_HOME/lib/security/cacerts" "$work/cacerts"
mount --bind "$JAVA_HOME" "$work/jdk"
for folder in /usr/lib/jvm /opt /usr/share/maven; do [[ ! -d $folder ]] || mount -t tmpfs none "$folder"; done
mapfile -t network < <(env | grep -iE '^([a-z]*_proxy|ssl_cert_file|[a-z]*_ca_bundle|(conda|mamba)_ssl_verify)=')
user=(setpriv --reuid 65534 --regid 65534 --clear-groups env -i -C "$work/home/stoker" "HOME=$work/home" "PATH=$work/path"
  "MAVEN_OPTS=-Duser.home=$work/home -Djavax.net.ssl.trustStore=$work/cacerts" STOKER_TRAIN=no "${network[@]}")

echo "-- no package manager: both commands print what to install"
for command in "./stoker demo" ./verify; do
  # shellcheck disable=SC2086 # A command and its argument.
  ! "${user[@]}" $command >"$work/command.out" 2>&1 || fail "$command succeeded without a JDK"
  grep -q 'apt-get install openjdk-25' "$work/command.out" || fail "$command does not say what to install"
done

if command -v apt-get >/dev/null; then
  echo "-- a JDK and apt: Maven is unpacked"
  ln -s /usr/bin/apt-{get,cache} "$work/path"
  "${user[@]}" "JAVA_HOME=$work/jdk" ./mvnw -q -N validate >"$work/command.out" 2>&1 || fail "the unpacked Maven does not run"
  rm -r "$work/home/stoker/.toolchain"
fi

echo "-- micromamba: the demo starts"
cp "$(command -v micromamba)" "$work/path"
"${user[@]}" ./stoker demo --http 127.0.0.1:0 --agents 127.0.0.1:0 --raft 127.0.0.1:0 >"$work/command.out" 2>&1 &
demo=$!
started_or_ended() { url=$(grep -om1 'http://127.0.0.1:[0-9]*' "$work/command.out") || ! kill -0 "$demo"; }
patience=1200 await "the demo" started_or_ended
[[ -n $url ]] || { demo= && fail "the demo ended"; }
curl -fsS "$url/version" >/dev/null || fail "the demo does not answer"
grep -q '\] model' "$work/command.out" || fail "the build showed no progress"
cat "$work/command.out"
