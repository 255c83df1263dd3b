# shellcheck shell=bash
# What the suites `package` and `upgrade` share: a folder, a PATH without Java, and the unpacked archive.

require jq curl
STOKER_ARCHIVE=${STOKER_ARCHIVE:-$(.ci/build --package)}
export STOKER_ARCHIVE
isolate "$@"
work=$(mktemp -d)
chmod 755 "$work"
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh

clean_up() {
  local folder
  for folder in "$work"/*/job; do [[ ! -d $folder ]] || touch "$folder/stop"; done
  end_daemons
  rm -rf "$work"
}
on_exit clean_up
section() { echo "-- $* (at $SECONDS s)"; }

# Every program of the system but Java's and Maven's.
bare_path=$work/path
mkdir "$bare_path"
find /usr/bin/ /bin/ -maxdepth 1 ! -type d ! -name 'java*' ! -name 'mvn*' -exec ln -sf -t "$bare_path" {} +

# Sets $archive, and $installed to where it is unpacked.
unpack_archive() {
  archive=$STOKER_ARCHIVE
  installed=$work/installed\ here
  mkdir "$installed"
  tar -xzf "$archive" -C "$installed" --strip-components=1
}
