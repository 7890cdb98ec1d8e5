using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Asks for a scrub after a restore or import. A backup lacks the marks that were set after it was taken, and an
/// imported cluster never had any.
/// </summary>
internal sealed class ScrubDueChecker : ShardChecker
{
    public override string Name => "scrub-due";

    /// <summary>The end of any advice to scrub: says so if the cluster cannot record a scrub yet.</summary>
    public static string DescribeLevelLimit(PlacementSnapshot snapshot) => snapshot.FeatureLevel >= FeatureLevels.ScrubRecords
        ? ""
        : InvariantText.Of($". Below feature level {FeatureLevels.ScrubRecords} scrubs are not recorded, so this warning stays");

    public override bool IsViolated(HealthContext context, in ShardTally tally) => tally.Shard.NeedsScrub && ScrubSchedule.HasSeveralCopies(context.Snapshot, tally.Shard);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => null;

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"no scrub has checked {Wording.FormatShards(shardIds)} since the restore or import, so gateways may be using incomplete copies",
        (context.Snapshot.Freeze is null ? "" : "after the freeze has ended, ") + "run 'vectron-pd scrub --all'" + DescribeLevelLimit(context.Snapshot));
}
