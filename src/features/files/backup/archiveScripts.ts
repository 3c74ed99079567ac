import { script, withTrailer } from '../scripts.ts';

// The scripts of backups. They follow the rules of scripts.ts, and run in the top folder of a volume.

/** Succeeds if an image has all tools for backups. Otherwise, it prints the missing one. */
export const ARCHIVE_PROBE = `
for tool in cat chmod chown dd find gzip head id md5sum mkdir rm sha256sum stat sync tar tee touch wc xargs; do
  command -v "$tool" >/dev/null || { echo "$tool"; exit 1; }
done`;

const SKIP_LOST = '-path ./lost+found -prune -o';

export const archiveScripts = {
  // Prints the type and mode, size, number of links, blocks, owner and group of each entry.
  usage: script(`find . ${SKIP_LOST} -exec stat -c '%f %s %h %b %u %g' {} +`),

  tarVersion: script('tar --version 2>&1 | head -n 1'),

  // Debian's BusyBox lacks --exclude, so it gets the names, after the header of the top folder. A larger
  // stack allows 6 MB of arguments.
  pack: script(`
pack() {
  if [ ! -e lost+found ] && [ ! -L lost+found ]; then
    exec tar --numeric-owner -cf - .
  elif tar --exclude=x --no-recursion -cf - . >/dev/null 2>&1; then
    exec tar --numeric-owner --exclude=./lost+found -cf - .
  fi
  names=$(for name in * .[!.]* ..?*; do
    [ -e "$name" ] || [ -L "$name" ] || continue
    [ "$name" = lost+found ] || printf %s/ "$name"
  done)
  [ -n "$names" ] || exec tar --no-recursion -cf - .
  tar --no-recursion -cf - . 2>/dev/null | head -c 512
  ulimit -s 32768 2>/dev/null
  set -f
  IFS=/
  exec tar -cf - -- $names
}
unset TAR_OPTIONS GZIP
true <. || fail .
exec 9>&1
status=$({ { (pack); echo $? >&8; } | gzip -1 >&9; } 8>&1) && [ "$status" = 0 ] || exit 2`),

  // Prints the user, the groups, the mount options, and the file system's block size, available blocks,
  // inodes and free inodes. A line follows for each path from $5 on. For a folder, it has the owner, the
  // group, and 0 if the user can change its entries.
  survey: script(`
shift 4
id -u && id -G || exit
while read -r device point type options rest; do
  [ "$point" != "$PWD" ] || mounted=$options
done </proc/self/mounts
echo "$mounted"
stat -f -c '%S %a %c %d' . || exit
for folder; do
  [ -d "$folder" ] && [ ! -L "$folder" ] || { echo; continue; }
  [ -O "$folder" ] || { [ -r "$folder" ] && [ -w "$folder" ] && [ -x "$folder" ]; }
  stat -c "%u %g $?" "$folder" || exit
done`),

  // Prints an entry that a user other than root can't delete. From $5 on, `-path … -o` names what stays.
  undeletable: script(`
shift 4
find . -mindepth 1 ${SKIP_LOST} "$@" ! -user "$(id -u)" -exec sh -c '
  for entry; do
    if [ -k "\${entry%/*}" ] && [ ! -O "\${entry%/*}" ]; then echo "$entry"; fi
    [ -d "$entry" ] && [ ! -L "$entry" ] || continue
    [ -r "$entry" ] && [ -w "$entry" ] && [ -x "$entry" ] && continue
    [ -r "$entry" ] && [ -z "$(find "$entry" -mindepth 1 -maxdepth 1 2>&1)" ] || echo "$entry"
  done' sh {} + | head -n 1`),

  // Deletes everything, except for the folders that `-path … -o` names from $5 on.
  empty: withTrailer(`
shift 4
user=$(id -u) || exit
[ "$user" = 0 ] || find . ${SKIP_LOST} -type d -user "$user" ! -perm -700 -exec chmod u+rwx {} \\; || exit
find . -mindepth 1 ${SKIP_LOST} "$@" -prune -exec rm -rf {} + || exit
left=$(find . -mindepth 1 ${SKIP_LOST} "$@" -prune -print) || exit
[ -z "$left" ] || { echo "$left: not deleted" >&2; exit 2; }`),

  // Runs the steps of its input: each is a line with an action, a value and a length, and then as many bytes.
  // Those are an archive, or paths that end with a null byte.
  //
  // BusyBox's tar can't fill a read-only folder, and loses the times of folders and the attributes of links.
  // So tar only fills existing folders, and later steps set the attributes. BusyBox still changes a folder's
  // owner, so the pairs of an owner and a folder from $5 on are set back, also after a failure.
  unpack: withTrailer(
    `
shift 4
take() {
  [ "$1" -lt 65536 ] || dd bs=65536 count=$(($1 / 65536)) iflag=fullblock
  [ $(($1 % 65536)) = 0 ] || dd bs=$(($1 % 65536)) count=1 iflag=fullblock
} 2>/dev/null
keep_owners() {
  while [ $# -gt 0 ]; do
    [ "$(stat -c %u:%g "$2")" = "$1" ] || chown -h "$1" "$2" || return
    shift 2
  done
}
extract() {
  umask 0
  case $(tar --version 2>&1) in
    *GNU*) tar --numeric-owner --same-owner --same-permissions --skip-old-files --warning=no-timestamp -xf - ;;
    *) tar --numeric-owner --no-same-permissions -xf - ;;
  esac && cat >/dev/null
}
unset TAR_OPTIONS GZIP
umask 077
trap : HUP TERM
while read -r action value length; do
  case $action in
    mkdir) take "$length" | xargs -0 mkdir -p ;;
    extract)
      sum=$({
        { take "$length" | tee /proc/self/fd/4 2>/dev/null | sha256sum >&6; } 4>&1 |
          { gzip -dc || echo failed >&6; } | { extract || echo failed >&6; }
      } 6>&1)
      keep_owners "$@" || exit 2
      [ "$sum" = "$value  -" ] || { echo 'The archive arrived incomplete or damaged.' >&2; false; } ;;
    chown) take "$length" | xargs -0 chown -h "$value" ;;
    touch) take "$length" | TZ=UTC0 xargs -0 touch -c -h -d "@$value" ;;
    chmod) take "$length" | xargs -0 chmod "$value" ;;
    sync) sync -f . 2>/dev/null || sync; exit ;;
    *) false ;;
  esac || exit 2
done
exit 2`,
    { hasInput: true },
  ),
};
