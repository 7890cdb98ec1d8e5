using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Chooses the copy of one shard that a repair gives up.</summary>
/// <param name="shard">The shard after its scrub, from a listing that says what a repair would do.</param>
/// <param name="results">The scrub's results for its replicas. After a dry run, the driver does not know them.</param>
/// <param name="scrubbedEpoch">The shard's epoch during the scrub.</param>
internal sealed class RepairChoice(ShardCopies shard, CopyResult[] results, ulong scrubbedEpoch)
{
    private readonly PlannedRepair blank = new(shard.ShardId, shard.Collection);

    private CopyDescription[] Damaged => field ??= [.. shard.Copies.Where(copy => !copy.SearchOnly && IsDamaged(copy))];

    private bool IsUnderWay => shard.RepairState is RepairState.UnderWay or RepairState.AwaitsScrub;

    /// <summary>Plans the repair; null if there is nothing to repair or to report.</summary>
    /// <param name="workerId">The only worker whose copy may be given up; null to go by the findings.</param>
    public PlannedRepair? Plan(ulong? workerId)
    {
        // A move makes its new copy unreadable for a while, so a running repair need not be compared.
        if (IsUnderWay)
        {
            return DescribeRunningRepair();
        }

        if (Array.Find(results, result => result.Failure is not null) is { } unread)
        {
            return blank with { Refusal = $"the copy on worker {unread.WorkerId} was not checked: {unread.Failure}" };
        }

        if (workerId is not null)
        {
            return Array.Find(Damaged, copy => copy.WorkerId == workerId) is { } named ? Plan(named) : null;
        }

        if (Damaged.Length == 0)
        {
            return shard.RepairState == RepairState.NeedsOperator
                ? blank with { Refusal = shard.RepairOutlook.TrimEnd('.') }
                : null;
        }

        return Choose() is { } chosen ? Plan(chosen) : blank with { Refusal = ExplainUndecidedVote() };
    }

    // After a dry run, the driver does not know what this scrub has found, and may be about to erase it.
    private PlannedRepair DescribeRunningRepair()
    {
        var repair = blank with { Progress = shard.RepairOutlook };
        if (Choose() is not { } copy)
        {
            return repair;
        }

        var idsAtRisk = FindResult(copy)?.IdsAtRisk ?? [];
        return repair with
        {
            WorkerId = copy.WorkerId,
            RemovesFirst = copy.RepairRemovesFirst,
            IdsAtRisk = idsAtRisk,
            MayLoseWrites = copy.Disputed || !idsAtRisk.IsEmpty,
        };
    }

    // With several marked or unverified copies, the driver refuses the first, and says why.
    private CopyDescription? Choose()
    {
        var suspect = Array.Find(Damaged, IsBlamed) ?? Array.Find(Damaged, copy => !copy.Proven);
        var doCopiesDiffer = results.Any(result => !result.DifferingIds.IsEmpty)
            || Damaged.Any(copy => !HasPoorIndex(copy));
        return suspect ?? (doCopiesDiffer ? null : Damaged.FirstOrDefault());
    }

    private PlannedRepair Plan(CopyDescription copy)
    {
        var repair = blank with { WorkerId = copy.WorkerId };
        if (FindResult(copy) is not { } result)
        {
            return repair with { Refusal = "its members changed during the scrub" };
        }

        if (FindRefusal(copy) is { } refusal)
        {
            return repair with { Refusal = refusal };
        }

        var mayLoseWrites = copy.Disputed || !result.IdsAtRisk.IsEmpty;
        return repair with
        {
            RemovesFirst = copy.RepairRemovesFirst,
            Damage = DescribeDamage(copy, result),
            IdsAtRisk = result.IdsAtRisk,
            MayLoseWrites = mayLoseWrites,
            Request = new CopyToRepair
            {
                ShardId = shard.ShardId,
                WorkerId = copy.WorkerId,
                Epoch = scrubbedEpoch,
                AcceptLoss = mayLoseWrites,
                AtRiskPerMille = result.AtRiskPerMille,
            },
        };
    }

    private string? FindRefusal(CopyDescription copy)
    {
        if (copy.RepairRefusal.Length > 0)
        {
            return copy.RepairRefusal;
        }

        // The driver would say so itself, had the scrub been recorded.
        var other = Array.Find(Damaged, other => other != copy && IsBlamed(other));
        return other is null
            ? null
            : $"the copy on worker {other.WorkerId} is damaged too. Load the vectors into a new collection";
    }

    private string ExplainUndecidedVote() =>
        Damaged.All(copy => copy.RepairRefusal.Length > 0)
            ? Damaged[0].RepairRefusal
            : "its copies differ, and the vote does not show which is wrong. Check the ids that 'vectron-pd scrub' "
                + $"lists, then name the wrong copy with --shard {shard.ShardId} --worker ID";

    private static string DescribeDamage(CopyDescription copy, CopyResult result) => result.Status switch
    {
        CopyStatus.Ok when copy.Marked => "was marked by an earlier scrub",
        CopyStatus.Ok when !copy.Proven => "is unverified",
        CopyStatus.Ok => "differed from another copy in an earlier scrub",
        _ => result.DescribeStatus(),
    };

    private CopyResult? FindResult(CopyDescription copy) =>
        Array.Find(results, result => result.WorkerId == copy.WorkerId);

    private bool IsDamaged(CopyDescription copy) =>
        copy.Damaged || FindResult(copy) is { Status: not (CopyStatus.Ok or CopyStatus.Unchecked) };

    private bool IsBlamed(CopyDescription copy) =>
        copy.Marked || FindResult(copy) is { Status: CopyStatus.Lacking or CopyStatus.Stale };

    private bool HasPoorIndex(CopyDescription copy) => copy.PoorIndex || FindResult(copy) is { PoorIndex: true };
}
