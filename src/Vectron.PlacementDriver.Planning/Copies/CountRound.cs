using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Compares the counts that the replicas of one shard have reported in one round.</summary>
internal sealed class CountRound
{
    private readonly PlacementSnapshot state;
    private readonly Shard shard;
    private readonly CountReport[] reports;

    // The reports that may outvote others. A move's target only repeats its sender.
    private readonly CountReport[] voters;

    public CountRound(PlacementSnapshot state, Shard shard, IEnumerable<CountReport> allReports)
    {
        (this.state, this.shard) = (state, shard);
        reports =
        [
            .. allReports.Where(report => shard.Replicas.Contains(report.WorkerId))
                .OrderBy(report => (report.Vectors, report.WorkerId)),
        ];

        voters = Array.FindAll(reports, report => !IsFromTarget(report)
            && state.GetReplica(shard, report.WorkerId) is { IsCredible: true, IsBehind: false, IsOutvoted: false });
    }

    /// <summary>Whether the compared copies have all reported the same index.</summary>
    public bool HasOneIndex => Compared.DistinctBy(report => report.Index).Count() <= 1;

    private IEnumerable<CountReport> Compared =>
        reports.Where(report => voters.Contains(report) || IsFromTarget(report));

    /// <summary>Whether the copies of a stored finding have equal counts again.</summary>
    public bool Ends(CountDifference stored)
    {
        if (stored.Outliers is { } outliers)
        {
            return outliers.All(outlier => AgreesWithVoters(outlier.WorkerId));
        }

        return Array.FindAll(reports, report => stored.Concerns(report.WorkerId)) is [var one, var other]
            && (one.Index, one.Vectors) == (other.Index, other.Vectors);
    }

    /// <summary>Finds two copies with different counts at the same index; null if there are none.</summary>
    public CountDifference? FindUnequalPair() => voters.GroupBy(report => report.Index)
        .Where(equals => equals.First().Vectors != equals.Last().Vectors)
        .Select(unequal => Describe(unequal.First(), unequal.Last()))
        .FirstOrDefault();

    /// <summary>Finds the copies that differ from a majority, with the known ones; null if nothing is new.</summary>
    public CountDifference? FindNewOutliers()
    {
        var voterCount = shard.Replicas.Count(id => id != shard.Move?.TargetId);
        var majority = voters.GroupBy(report => (report.Index, report.Vectors))
            .FirstOrDefault(agreeing => agreeing.Count() > voterCount / 2)?.Last();
        var differing = reports.Where(report => report.Index == majority?.Index && report.Vectors != majority.Vectors)
            .Where(CanBeOutvoted)
            .ToArray();
        if (majority is null || Array.Find(differing, report => IsNews(report, majority)) is not { } news)
        {
            return null;
        }

        // A copy that once had more may still hold those vectors, even if it has since lost others.
        var outliers = differing.Select(report => new CountOutlier(report.WorkerId, report.Vectors > majority.Vectors))
            .Concat(shard.CountDifference?.Outliers ?? [])
            .OrderBy(outlier => (outlier.WorkerId, !outlier.HasMore))
            .DistinctBy(outlier => outlier.WorkerId);
        return Describe(news, majority) with { Outliers = [.. outliers] };
    }

    private static CountDifference Describe(CountReport one, CountReport other) => one.Vectors < other.Vectors
        ? new(one.WorkerId, one.Vectors, other.WorkerId, other.Vectors)
        : new(other.WorkerId, other.Vectors, one.WorkerId, one.Vectors);

    // A known outlier is news if it now has more than the majority, or if its gap has more than doubled.
    private bool IsNews(CountReport report, CountReport majority)
    {
        if (shard.CountDifference is not { } stored || stored.FindOutlier(report.WorkerId) is not { } known)
        {
            return true;
        }

        var gap = report.Vectors - majority.Vectors;
        return (gap > 0 && !known.HasMore)
            || (stored.Concerns(report.WorkerId) && Math.Abs(gap) / 2 > stored.HolderVectors - stored.Vectors);
    }

    // A marked copy has a finding of its own. An unverified one has no vote, but a fan-out search would still read it.
    private bool CanBeOutvoted(CountReport report) =>
        IsFromTarget(report)
        || state.GetReplica(shard, report.WorkerId)
            is { HasOutlyingCount: true } or { IsMarked: false, IsBehind: false };

    private bool IsFromTarget(CountReport report) => report.WorkerId == shard.Move?.TargetId;

    // One voter alone may have lost the same vectors.
    private bool AgreesWithVoters(ulong workerId) =>
        voters.Length > 0
        && Array.Find(reports, report => report.WorkerId == workerId) is { } own
        && voters.All(voter => (voter.Index, voter.Vectors) == (own.Index, own.Vectors));
}
