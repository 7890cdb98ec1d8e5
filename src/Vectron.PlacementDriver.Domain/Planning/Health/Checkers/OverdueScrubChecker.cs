using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports shards that can lose vectors unnoticed, and have had no clean scrub for two days.</summary>
internal sealed class OverdueScrubChecker : ShardChecker
{
    public override string Name => "scrub-overdue";

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        ScrubSchedule.GetAgeMs(context.Snapshot, tally.Shard) >= ScrubSchedule.OverdueAfterMs && ScrubSchedule.NeedsRegularScrubs(context.Snapshot, tally.Shard);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no clean scrub for two days";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var wereAllVisited = shardIds.All(id =>
            snapshot.Shards[id].Scrub is { } scrub
            && snapshot.ClockUnixMs - scrub.VisitUnixMs < ScrubSchedule.OverdueAfterMs);
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "has", "have")} had no clean scrub for two days, and workers without full_snapshots can miss writes unnoticed",
            wereAllVisited
                ? "their scrubs found a problem or could not reach every replica: run 'vectron-pd scrub --all', and follow its advice"
                : "keep 'vectron-pd scrub --all --follow' running; if it runs, see whether it reports a pause, "
                    + "or else raise its --rate");
    }
}
