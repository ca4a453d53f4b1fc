#!/bin/sh
# Writes the release and the commit of a source tree into the file that BuildInfo reads. The file holds nothing else, such as a time or a
# branch, so that one commit always gives the same jar.
#
#   build-info.sh ROOT RELEASE FILE
#
# The commit is the first of: the variable QUORATE_COMMIT; the one that 'git archive' wrote below; the one that is checked out in ROOT,
# with '-dirty' if tracked files were changed; 'unknown'.
set -eu

root=$1
release=$2
file=$3
# shellcheck disable=SC2016 # git substitutes this, because of .gitattributes
archived='$Format:%H$'

# Without the test for .git, a copy of the sources inside another repository would report that repository's commit.
checked_out() {
    [ -e "$root/.git" ] || return 1
    head=$(git -C "$root" rev-parse --verify HEAD) || return 1
    changes=$(git -C "$root" --no-optional-locks status --porcelain --untracked-files=no) || return 1
    echo "$head${changes:+-dirty}"
}

case $archived in *Format*) archived= ;; esac
commit=${QUORATE_COMMIT:-${archived:-$(checked_out || echo unknown)}}
for value in "$release" "$commit"; do
    case $value in '' | *[!0-9A-Za-z.+_-]*)
        echo "build-info.sh: '$value' cannot name a release or a commit: use only letters, digits and the characters . + _ -" >&2
        exit 2
        ;;
    esac
done

# An unchanged file keeps its time, so that Maven does not rebuild the jar and all that depends on it.
content=$(printf 'release=%s\ncommit=%s' "$release" "$commit")
if [ ! -f "$file" ] || [ "$(cat "$file")" != "$content" ]; then
    mkdir -p "$(dirname "$file")"
    echo "$content" >"$file"
fi
