// The shell scripts that run in containers, with BusyBox or GNU tools. They are constants: names are only
// ever arguments. $1 is the marker of the trailer, $2 the mount path, $3 a folder such as `/logs/`, and $4 a
// name such as `./today`, or `./` for the folder.

/** The exit codes that have a message of their own. */
export const exitCodes = {
  missing: 80,
  link: 81,
  notRegular: 82,
  changed: 83,
  exists: 84,
  incomplete: 85,
  owner: 86,
  denied: 87,
} as const;

/** Succeeds if a container has all tools, and the folder $1. Prints a line if it can't read that folder. */
export const PROBE = `
for tool in cat chmod chown dd du find head md5sum mkdir mv rm rmdir stat sync tar tee wc xargs; do
  command -v "$tool" >/dev/null || exit 1
done
[ -d "$1" ] || exit 1
[ -r "$1" ] && [ -x "$1" ] || echo unreadable`;

/** The marker is followed by the exit code in three digits, and the MD5 sum of the output. */
export const TRAILER_DIGITS = 3 + 32;

/**
 * Defines `guarded`, which runs a program until the script's input closes. After a lost connection, the
 * program would otherwise block forever, and keep a deleted file's space. Every child is waited for, because
 * PostgreSQL as process 1 restarts if it inherits a killed one.
 */
const GUARDED = `
exec 7<&0
guarded() {
  "$@" <&8 &
  child=$!
  { read -r line <&7; kill $child; } >/dev/null 2>&1 &
  guard=$!
  wait $child
  status=$?
  { kill $guard; wait $guard; } 2>/dev/null
  return $status
} 8<&0`;

/** Defines `fail`, which exits with why a path is inaccessible. `denied` prints the owner's ID last. */
const FAIL = `
fail() {
  owner=$(stat -c %u "$1" 2>&1)
  echo "$owner" >&2
  case $owner in
    *'No such file or directory' | *'Not a directory') exit ${exitCodes.missing} ;;
    *[!0-9]*) exit 2 ;;
  esac
  exit ${exitCodes.denied}
}`;

/**
 * Enters the folder without following links, runs `body`, and appends the trailer. `body` writes its output
 * to descriptor 3, and a copy for the checksum to standard output. The script then waits for a byte, because
 * runtimes can drop the unread output of a program that has ended (kubernetes/kubernetes#124571).
 */
export function withTrailer(body: string, { hasInput = false } = {}): string {
  // If a program ends with unread input, its connection can hang.
  const discardInput = hasInput ? 'case $result in 000*) ;; *) cat >/dev/null ;; esac' : '';
  return `
export LC_ALL=C
exec 3>&1
${GUARDED}
${FAIL}
main() (
  cd -P "$2" || fail "$2"
  top=$PWD
  cd -P ".$3" || fail ".$3"
  [ "$PWD/" = "$top$3" ] || exit ${exitCodes.link}
  ${body}
)
result=$({ { main "$@"; printf %03d $? >&5; } | md5sum; } 5>&1)
printf '%s%.${TRAILER_DIGITS}s' "$1" "$result" &
${discardInput}
[ "$(head -c 1 | wc -c)" = 1 ] || kill $!
wait`;
}

/** Like {@link withTrailer}, for a body that uses only standard output. Some shells lack `pipefail`. */
export function script(body: string): string {
  return withTrailer(`
exec 4>&1
code=$({ { (${body}
); echo $? >&6; } | guarded tee /proc/self/fd/4 >&3; } 6>&1)
exit "$code"`);
}

const MUST_EXIST = '[ -e "$4" ] || [ -L "$4" ] || fail "$4"';
const MUST_BE_REGULAR = `[ -f "$4" ] && [ ! -L "$4" ] || exit ${exitCodes.notRegular}`;
/** Two slashes end the path, because a name can contain any other character. */
const STAT = `stat -c '%f %s %Y %u:%g %n//'`;

/** The length of an uploaded archive is a multiple of this. */
export const UPLOAD_BLOCK = 65_536;

export const scripts = {
  stat: script(`${MUST_EXIST}; ${STAT} "$4"`),
  list: script(`true <. || fail .; find . -mindepth 1 -maxdepth 1 -exec ${STAT} {} +`),
  // Lists everything in the folders from $5 on.
  listTrees: script(`shift 4; find "$@" -xdev -mindepth 1 -exec ${STAT} {} +`),
  folderSizes: script('guarded du -xk -d 1 .'),
  mounts: script('pwd -P; cat /proc/self/mounts'),
  // Prints the user, the block size, all, free and unreserved blocks, and all and free inodes.
  freeSpace: script(`stat -L -c %u /proc/self && stat -f -c '%S %b %f %a %c %d' .`),
  fingerprint: script(`{ guarded find "$4" -xdev -type f -exec stat -c '%i %s %y %n' {} +; } 2>&1 | md5sum`),
  remove: withTrailer(`${MUST_EXIST}; rm -rf "$4"`),

  // Skips the paths from $5 on, and lost+found, which only root can read. BusyBox can lack --exclude, so this
  // may send several archives.
  archive: script(`
pack() (
  entry=$1
  shift
  has_skipped=false
  for skipped in "$@"; do
    case $skipped in
      "$entry") exit 0 ;;
      "$entry"/*) has_skipped=true ;;
    esac
  done
  $has_skipped && [ -r "$entry" ] && [ -x "$entry" ] || exec tar -cf - "$entry"
  worst=0
  for inner in "$entry"/* "$entry"/.[!.]* "$entry"/..?*; do
    [ -e "$inner" ] || [ -L "$inner" ] || continue
    pack "$inner" "$@" || worst=$?
    [ $worst -le 1 ] || break
  done
  exit $worst
)
unset TAR_OPTIONS
shift 4
if [ -d lost+found ] && [ ! -r lost+found ]; then
  echo './lost+found: skipped' >&2
  set -- "$@" ./lost+found
fi
pack . "$@"`),

  // Sends a file up to the length at which it was opened, so a log may grow. BusyBox's head and tee are much
  // slower than reading twice with dd.
  read: withTrailer(`
${MUST_BE_REGULAR}
true <"$4" || fail "$4"
part() {
  if [ "$1" -ge 1048576 ]; then guarded dd bs=1048576 count=$(($1 / 1048576)) || return; fi
  guarded head -c $(($1 % 1048576))
}
exec 6<"$4" 9<"$4"
size=$(stat -L -c %s /proc/self/fd/9) || exit
part "$size" <&6 &
copy=$!
part "$size" <&9 >&3
sent=$?
wait $copy || exit
[ "$(stat -L -c %s /proc/self/fd/9)" -ge "$size" ] || exit ${exitCodes.incomplete}
exit $sent`),

  // Receives $5 bytes with the checksum $6. $7 is the file that may be replaced. The length is needed,
  // because older servers can't close input. The file may also have the new content, from a save whose
  // response was lost. Once the copy is checked, it prints a line, and waits for a line before it replaces
  // anything. Unlike BusyBox's head, cat reports why it can't write. Many images run commands as root, but
  // not their server. So root gives a new file to the owner of the folder, if it may.
  write: withTrailer(
    `
check() {
  if [ "$7" = none ]; then
    [ ! -e "$4" ] && [ ! -L "$4" ] || exit ${exitCodes.exists}
  else
    ${MUST_EXIST}
    ${MUST_BE_REGULAR}
    [ "$7" = any ] || [ "$(md5sum <"$4")" = "$7  -" ] || [ "$(md5sum <"$4")" = "$6  -" ] || exit ${exitCodes.changed}
  fi
}
check "$@"
new=./.kubesets-\${1#?}
trap 'rm -f "$new"' EXIT
trap 'exit 1' HUP PIPE TERM
[ "$7" = none ] || umask 077
set -C
head -c "$5" | cat >"$new" || exit
[ "$(md5sum <"$new")" = "$6  -" ] || exit ${exitCodes.incomplete}
sync "$new" || exit
echo >&3
echo
read -r line || exit
check "$@"
if [ "$7" != none ]; then
  owner=$(stat -c %u:%g "$4") || exit
  [ "$(stat -c %u:%g "$new")" = "$owner" ] || chown -h "$owner" "$new" || exit ${exitCodes.owner}
  chmod "$(stat -c %a "$4")" "$new" || exit
elif [ "$(stat -c %u "$new")" = 0 ] && [ "$(stat -c %u .)" != 0 ]; then
  chown -h "$(stat -c %u:%g .)" "$new"
fi
mv -f "$new" "$4"`,
    { hasInput: true },
  ),

  // Receives the $5 blocks of uploadArchive.worker.ts, whose lists let one program handle thousands of files.
  // Like `write`, it replaces nothing before the copy is checked and a line has arrived. Then it only
  // renames. The lists go through a pipe: a child of BusyBox's xargs can rewind a file that they share, and
  // xargs then repeats names, or passes parts of them.
  upload: withTrailer(
    `
target=$PWD
new=$target/.kubesets-\${1#?}
tree=$new/tree
each() {
  list=$1
  shift
  [ ! -f "$list" ] || cat "$list" | xargs -0 "$@"
}
merge() (
  cd "$tree/$1" || exit
  for inner in */ .[!.]*/ ..?*/; do
    [ -d "./$inner" ] && [ -d "$target/$1$inner" ] || continue
    merge "$1$inner" && rmdir "./$inner" || exit
  done
  find . -mindepth 1 -maxdepth 1 -exec sh -c 'mv -f "$@" "$0"' "$target/$1" {} +
)
trap 'cd "$target" && rm -rf "$new"' EXIT
trap 'exit 1' HUP PIPE TERM
unset TAR_OPTIONS
(umask 077; mkdir "$new") && mkdir "$tree" && cd "$new" || exit
dd bs=${UPLOAD_BLOCK} count="$5" iflag=fullblock | { tar -xmof - && cat >/dev/null; } || exit
cd "$target" && each "$new/merged" sh -c '
  for folder; do [ -w "$folder" ] || { echo "$folder: Permission denied" >&2; exit 1; }; done' sh || exit
cd "$tree" || exit
[ "$(each ../files cat | md5sum)" = "$(cat ../checksum)  -" ] || exit ${exitCodes.incomplete}
each ../folders mkdir -p || exit
for list in ../owner-*; do
  [ "\${list#*-}" = "$(stat -c %u:%g .)" ] || each "$list" chown -h "\${list#*-}" || exit ${exitCodes.owner}
done
for list in ../mode-*; do each "$list" chmod "\${list#*-}" || exit; done
[ "$(stat -c %u .)" != 0 ] || for list in ../heir-*; do each "$list" chown -hR "\${list#*-}"; done
sync -f . 2>/dev/null || sync || exit
echo >&3
echo
read -r line || exit
merge ''`,
    { hasInput: true },
  ),
};
