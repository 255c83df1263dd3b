#!/bin/bash
# Installs, upgrades and removes the RPM with the real rpm, and runs Apptainer in a user's job and step meanwhile.
# piece: all 120s shared
# needs: rpmbuild rpm
# needs: rpm2cpio rpm2cpio
# needs: cpio cpio
# needs: busybox busybox-static
# needs: jq jq
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require rpmbuild rpm2cpio cpio busybox jq
require_test_host
apptainer=$STOKER_CACHE/apptainer-env
conda_environment "$apptainer" apptainer=1.4
if [[ -z ${TEST_HOST:-} ]]; then
  # The list is from before rpmbuild was installed.
  grep -qs '\.rpm$' target/packages.txt || rm -f target/packages.txt
  .ci/build --package >/dev/null
  TMPDIR=/var/tmp exec tests/system/test-host "$suite_file"
fi
# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
repository=$PWD work=$TEST_HOST/work package=$(grep '\.rpm$' target/packages.txt)
on_exit :
install -d -m 755 "$TEST_HOST" "$work"
for folder in etc usr opt home; do
  mkdir -p "$work/$folder"/{upper,work}
  mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$work/$folder/upper,workdir=$work/$folder/work" "/$folder"
done
rm -rf /opt/stoker /etc/stoker
sed -i '/^stoker:/d' /etc/{passwd,shadow,group,gshadow}
useradd --no-log-init --create-home --home-dir "$work/ada" ada
mkdir /opt/apptainer
mount --bind "$apptainer" /opt/apptainer
# This build's starter looks for its folders where it was built.
built_in=$(/opt/apptainer/bin/apptainer buildcfg | sed -n 's/^PREFIX=//p')
[[ $built_in = /home/* ]] || fail "Apptainer was built in $built_in"
mkdir -p "${built_in%/*}"
ln -s /opt/apptainer "$built_in"
# As udev leaves it.
mknod -m 666 "$work/fuse" c 10 229
mount --bind "$work/fuse" /dev/fuse
cd "$work/ada"

# This machine's database of rpm knows none of the packages that Stoker requires.
rpm() { STOKER_TRAIN=no command rpm --dbpath "$work/rpmdb" --nodeps "$@" 2> >(grep -v -e Alien -e However >&2); }
as() { setpriv --reuid "$1" --regid "$1" --init-groups --reset-env -- "${@:2}"; }
ada() { as ada env "PATH=/opt/apptainer/bin:/usr/bin:/bin" stoker "$@"; }
is() { [[ $(ada job "$1" -o json | jq -r '.status | "\(.state) \(.attempts | length)"') = "$2" ]]; }
start() {
  install -d -o stoker /run/stoker
  setpriv --reuid stoker --regid stoker --init-groups --reset-env -- \
    env -C / stoker controller --config /etc/stoker/controller.yaml >>"$work/controller.out" 2>&1 &
  daemons=($!)
  env -C / stoker agent --config /etc/stoker/agent.yaml >>"$work/agent.out" 2>&1 &
  daemons+=($!)
  await "the node" ada run --time 1m -- true
}
stop() {
  kill "${daemons[@]}"
  wait "${daemons[@]}" || true
}

echo "-- install"
rpm -i "$package" | grep 'systemctl enable' || fail "the installation does not say how to go on"
[[ -f /usr/lib/systemd/system/stoker-agent.service ]] || fail "the units are missing"
[[ $(stat -c '%U %a' /var/lib/stoker) = "stoker 700" ]] || fail "the controller has no data directory of its own"
! command rpm -qp --provides "$package" | grep -v '^stoker' || fail "the RPM offers its Java runtime to others"
echo "nodeRack: r7" >>/etc/stoker/agent.yaml
start

echo "-- Apptainer"
mkdir -p image/{bin,etc,tmp,proc,sys,dev,var/tmp}
cp "$(command -v busybox)" image/bin/busybox
for name in sh cat id dd tail; do ln -s busybox "image/bin/$name"; done
echo inside >image/marker
PATH=/opt/apptainer/bin:$PATH apptainer -q build small.sif image
# shellcheck disable=SC2016 # The container's shell expands these.
look='for f in $TMPDIR $STOKER_CHECKPOINT_DIR $STOKER_OUTPUT_DIR; do echo >$f/made || exit; done
  cat $STOKER_GANG_FILE ${PYTHONPATH##*:}/stoker.py >/dev/null && cat /marker; id -u; cat /proc/self/cgroup'
for place in job step; do
  if [[ $place = job ]]; then
    ada run --memory 300Mi --workdir . --env PATH=/opt/apptainer/bin:/usr/bin -- apptainer -q exec small.sif sh -c "$look" >seen || true
  else
    ada compat slurm -- sbatch -W --mem=300M -o step.out --wrap "srun apptainer -q exec small.sif sh -c '$look'" >/dev/null || true
    cp step.out seen
  fi
  if ! grep -qx inside seen || ! grep -qx "$(id -u ada)" seen || ! grep -qE '/[0-9]+\.[0-9]+\.0$' seen; then
    fail "$place: expected the job's folders, the image, the user and the worker's control groups, found: $(cat seen)"
  fi
done
ada run --memory 300Mi --retries 0 --workdir . --env PATH=/opt/apptainer/bin:/usr/bin -- \
  apptainer -q exec small.sif tail /dev/zero >seen 2>&1 && fail "a container passed its job's memory limit"
grep -qi 'memory' seen || fail "the kill for memory is not named: $(cat seen)"

echo "-- upgrade"
job=$(ada submit --parsable --workdir . -- sh -c 'until [ -e finish ]; do sleep 0.2; done')
await "job $job" is "$job" "RUNNING 1"
mkdir "$work/next"
rpm2cpio "$package" | cpio -id --quiet -D "$work/next"
mv "$work/next/usr/lib" "$work/next/lib"
echo 99.0.0 >"$work/next/opt/stoker/package/id"
rm "$work/next/opt/stoker/package/commit"
old=$(readlink -f /opt/stoker/current)
rpm -U "$("$repository/deploy/rpm/package.sh" 99.0.0 "$work/next" "$work")"
[[ $(readlink /opt/stoker/current) = builds/99.0.0 && ! -e /opt/stoker/current/commit ]] || fail "the new build is not current"
[[ -x $old/runtime/bin/java ]] || fail "the build of the running daemons is gone"
grep -q r7 /etc/stoker/agent.yaml || fail "the configuration was replaced"
stop
start
touch finish
await "job $job to complete in its first attempt" is "$job" "COMPLETED 1"
stop

echo "-- remove"
rpm -e stoker
[[ ! -e /opt/stoker && ! -L /usr/bin/stoker ]] || fail "files are left: $(ls -A /opt/stoker)"
[[ -d /var/lib/stoker/journal && -f /etc/stoker/agent.yaml.rpmsave ]] || fail "data or configuration were deleted"
echo "all passed after $SECONDS s"
