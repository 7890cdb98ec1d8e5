#!/usr/bin/env bash
# Builds released versions from the git history. tests/released-commits lists their commits and feature levels, oldest first.
# Each is built once and kept in artifacts/released. RELEASE is one of these commits; the default is the newest.
#   released.sh commit [RELEASE]   prints its commit
#   released.sh level [RELEASE]    prints its feature level
#   released.sh program [RELEASE]  builds the node's program and prints its folder
#   released.sh record [TEST]      records the newest release's behaviour, output and interfaces in the golden files of
#                                  Compatibility.Tests. With TEST, it runs only the tests whose names contain TEST
set -euo pipefail
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
root=$PWD
case ${1:-} in
  commit | level | program) wanted=${2:-} ;;
  record) wanted= ;;
  *) sed -n '2,8s/^# \{0,1\}//p' tests/scripts/released.sh; exit 2 ;;
esac
line=$(awk -v wanted="$wanted" 'wanted == "" || $1 "" == wanted "" { found = $0 } END { print found }' tests/released-commits)
[ -n "$line" ] || { echo "'$wanted' is not a release: use one of $(cut -d ' ' -f 1 tests/released-commits | xargs)" >&2; exit 2; }
read -r release level <<<"$line"
case $1 in
  commit) echo "$release"; exit ;;
  level) echo "$level"; exit ;;
esac

commit=$(git rev-parse --verify --quiet "$release^{commit}") ||
  { echo "the released commit $release is not in this clone: run git fetch --unshallow" >&2; exit 1; }
folder=$root/artifacts/released/$commit
mkdir -p "$folder"
exec 9>"$folder/lock"
flock 9

# A release must still build after a new advisory, and with a later SDK that has new warnings.
build_options=(-p:RunAnalyzers=false -p:TreatWarningsAsErrors=false)
# A distribution's own build of ILLink would not match the release's lock files.
build_options+=(-p:DisableImplicitLibraryPacksFolder=true)

extract_release_source() {
  [ -d "$folder/source" ] && return
  rm -rf "$folder/source.new" && mkdir "$folder/source.new"
  git archive "$commit" | tar -x -C "$folder/source.new"
  mv "$folder/source.new" "$folder/source"
}

case $1 in
  program)
    if [ ! -d "$folder/program" ]; then
      extract_release_source
      # SourceRevisionId puts the commit into the program's version, as in the real release.
      dotnet publish "$folder/source/src/Vectron.PlacementDriver.Server" -c Release -o "$folder/program.new" \
        "${build_options[@]}" -p:SourceRevisionId="$commit" -v quiet -clp:NoSummary >&2
      mv "$folder/program.new" "$folder/program"
    fi
    echo "$folder/program"
    ;;
  record)
    extract_release_source
    # Run the current tests against the released source. The upgrade tests are left out, because they record nothing.
    tests=tests/Vectron.PlacementDriver.Compatibility.Tests
    rm -rf "${folder:?}/source/$tests"
    tar -c --exclude=bin --exclude=obj --exclude=Upgrades "$tests" | tar -x -C "$folder/source"
    # The release keeps the parts of its test kit that use its internals, and gets those that start processes.
    kit=tests/Vectron.PlacementDriver.Testing
    cp -r "$kit"/{*.csproj,Eventually.cs,FreePorts.cs,Repository.cs,Processes} "$folder/source/$kit"
    cp tests/scripts/released-names.cs "$folder/source/$tests/ReleasedNames.cs"
    cp tests/released-commits "$folder/source/tests/"
    cd "$folder/source"
    VECTRON_GOLDEN_DIR=$root/$tests/Golden dotnet test "$tests" "${build_options[@]}" -p:RestoreLockedMode=false \
      --filter "FullyQualifiedName~${2:-Compatibility}&Category!=Long"
    ;;
esac
