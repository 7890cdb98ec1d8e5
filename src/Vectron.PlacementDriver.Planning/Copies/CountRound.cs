using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Compares the counts that the replicas of one shard have reported in one round.</summary>
internal sealed class CountRound
{
    private readonly Shard shard;
    private readonly CountReport[] reports;

    // The reports that may outvote others. A move's target only repeats its sender.
    private readonly CountReport[] voters;

    public CountRound(PlacementSnapshot state, Shard shard, IEnumerable<CountReport> allReports)
    {
        this.shard = shard;
        reports =
        [
            .. allReports.Where(report => shard.Replicas.Contains(report.WorkerId))
                .OrderBy(report => (report.Vectors, report.WorkerId)),
        ];

        // A copy that is known to be incomplete has a finding of its own.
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

    /// <summary>Finds copies that newly differ from a majority, and adds the known ones; null if none is new.</summary>
    public CountDifference? FindNewOutliers()
    {
        var voterCount = shard.Replicas.Count(id => id != shard.Move?.TargetId);
        var majority = voters.GroupBy(report => (report.Index, report.Vectors))
            .FirstOrDefault(agreeing => agreeing.Count() > voterCount / 2)?.Last();
        CountReport[] differing =
            [.. Compared.Where(report => report.Index == majority?.Index && report.Vectors != majority.Vectors)];
        if (majority is null || differing.All(report => shard.CountDifference?.FindOutlier(report.WorkerId) is not null))
        {
            return null;
        }

        var outliers = differing.Select(report => new CountOutlier(report.WorkerId, report.Vectors > majority.Vectors))
            .UnionBy(shard.CountDifference?.Outliers ?? [], outlier => outlier.WorkerId);
        return Describe(differing[0], majority) with { Outliers = [.. outliers.OrderBy(outlier => outlier.WorkerId)] };
    }

    private static CountDifference Describe(CountReport one, CountReport other) => one.Vectors < other.Vectors
        ? new(one.WorkerId, one.Vectors, other.WorkerId, other.Vectors)
        : new(other.WorkerId, other.Vectors, one.WorkerId, one.Vectors);

    private bool IsFromTarget(CountReport report) => report.WorkerId == shard.Move?.TargetId;

    private bool AgreesWithVoters(ulong workerId) =>
        Array.Find(reports, report => report.WorkerId == workerId) is { } own
        && Array.FindAll(voters, voter => voter.Index == own.Index) is [_, ..] atSameIndex
        && atSameIndex.All(voter => voter.Vectors == own.Vectors);
}
