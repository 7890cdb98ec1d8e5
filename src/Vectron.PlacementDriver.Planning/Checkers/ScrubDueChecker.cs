using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Asks for a scrub after a restore or import, because the driver may not know which copies lack vectors. A backup
/// misses what later scrubs found, and an import brings no scrub results at all.
/// </summary>
internal sealed class ScrubDueChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ScrubDue;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.NeedsScrub && ScrubSchedule.HasSeveralCopies(context.Snapshot, tally.Shard);

    // Shard listings do not show this violation.
    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => null;

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var problem = $"no scrub has checked {Wording.FormatShards(shardIds)} since the restore or import, "
            + "so gateways may be using incomplete copies";
        var advice = context.Snapshot.Freeze is null
            ? "run " + ShellCommand.Of("scrub --all")
            : "after the freeze has ended, run " + ShellCommand.Of("scrub --all");
        return new Violation(Severity.Warning, problem, advice);
    }
}
