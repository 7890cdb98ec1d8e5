using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports written shards with several copies that have had no clean scrub for two days.</summary>
internal sealed class OverdueScrubChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ScrubOverdue;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var isOverdue = ScrubSchedule.GetAgeMs(context.Snapshot, tally.Shard) >= ScrubSchedule.OverdueAfterMs;
        return isOverdue && ScrubSchedule.NeedsRegularScrubs(context.Snapshot, tally.Shard);
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no clean scrub for two days";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} had no clean scrub for two days, "
            + "so damaged copies are neither found nor repaired",
        GetAdvice(context.Snapshot, shardIds));

    private static AdviceText GetAdvice(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        if (shardIds.All(id => WasVisitedRecently(snapshot, id)))
        {
            return "their scrubs found a problem or could not reach every replica: "
                + "run " + ShellCommand.Of("scrub --all") + ", and follow its advice";
        }

        return "keep " + ShellCommand.Of("scrub --all --follow")
            + " running; if it runs, see whether it reports a pause, "
            + "or else raise its --rate";
    }

    private static bool WasVisitedRecently(PlacementSnapshot snapshot, ulong shardId) =>
        snapshot.Shards[shardId].Scrub is { } scrub
        && snapshot.ClockUnixMs - scrub.VisitUnixMs < ScrubSchedule.OverdueAfterMs;
}
