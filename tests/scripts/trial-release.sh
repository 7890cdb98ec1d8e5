#!/usr/bin/env bash
# Runs the compatibility checks on a mock next release, in a scratch work tree of the current commit. The mock release adds
# a feature level with a new command, a changed decision and a new member of the state. It also rewords the messages in
# the state machine, except those in Level1Messages.
#   trial-release.sh                          must pass, including the rolling upgrade
#   trial-release.sh command|decision|member  enables that change without the new feature level, and must fail
set -euo pipefail
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
root=$PWD ungated_change=${1:-} tree=$(mktemp -d)
trap 'git -C "$root" worktree remove --force "$tree"' EXIT
git worktree add --quiet --detach --force "$tree" HEAD
# Share the build of the released program with the main work tree, so that it is built only once.
mkdir -p artifacts/released "$tree/artifacts" && ln -s "$root/artifacts/released" "$tree/artifacts/released"
cd "$tree"
machine=src/Vectron.PlacementDriver.StateMachine

next=$(($(tests/scripts/released.sh level) + 1))
level() { [ "$ungated_change" = "$1" ] && echo 1 || echo $next; }
replace() { # FILE PATTERN TEXT
  grep -q "$2" "$1" || { echo "$1 has no line that matches $2" >&2; exit 2; }
  sed -i "s/$2/$3/" "$1"
}
check() { # PROJECT FILTER
  dotnet test "tests/Vectron.PlacementDriver.$1" -m:2 -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -v quiet --filter "$2"
}

replace $machine/Upgrades/FeatureLevels.cs 'int Newest = .*;' \
  "int Newest = $next, TrialCommand = $(level command), TrialDecision = $(level decision), TrialMember = $(level member);"
cat >$machine/Commands/Trial.cs <<'CS'
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Commands;

public sealed record Trial : Command
{
    public override int GetRequiredFeatureLevel() => FeatureLevels.TrialCommand;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        draft.AddHistoryEntry(HistorySubject.Cluster, CodedMessage.FromText("tried"));
        return CommandOutcome.Accepted();
    }
}
CS
replace $machine/Commands/Command.cs '^public abstract record Command$' '[JsonDerivedType(typeof(Trial), "trial")]\n&'
replace src/Vectron.PlacementDriver.Server/Scheduling/MoveScheduler.cs '^        lastCheckTimestamp = time.GetTimestamp();$' \
  '&\n        if (snapshot.FeatureLevel >= StateMachine.Upgrades.FeatureLevels.TrialCommand \&\& snapshot.Revision % 20 == 0) { return new Trial(); }'
replace tests/Vectron.PlacementDriver.StateMachine.Tests/Serialization/SampleCommands.cs '^        \["ReviewMoves"\]' '        ["Trial"] = new Trial(),\n&'
replace $machine/State/PlacementDraft.cs 'AllocateShardId() => .*;' \
  'AllocateShardId() => (NextShardId += FeatureLevel >= Upgrades.FeatureLevels.TrialDecision ? 2UL : 1UL) - 1;'
replace $machine/Workers/Worker.cs '^    public required ulong Id ' \
  '    [Upgrades.SinceLevel(Upgrades.FeatureLevels.TrialMember)]\n    public int Trial { get; init; } = 7;\n\n&'
# The trial changes the unreleased level, so that level's golden files are skipped.
check StateMachine.Tests "GoldenFileTests.Commands_AddedAfterTheFirstRelease|(GoldenFileTests.Write_Snapshot&FullyQualifiedName!~AtLevel$next)"

# Reword every message that the state can hold.
sed -i 's/\(MessageCode\.[A-Za-z]*, "\)/\1so: /' $machine/Messages/EnglishMessages.*.cs
check Compatibility.Tests Histories

# Also reword the messages that refuse a command before it is proposed. The replaced words are not C# keywords.
find $machine -name '*.cs' ! -name Level1Messages.cs -exec sed -i 's/ the / that /g; s/ of / out of /g; s/ has / now has /g; s/ are / are now /g' {} +
check Compatibility.Tests RollingUpgradeTests
