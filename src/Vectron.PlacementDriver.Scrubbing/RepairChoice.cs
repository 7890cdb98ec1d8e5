using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Chooses the copy of one shard that a repair gives up.</summary>
/// <param name="shard">The shard after its scrub, from a listing that says what a repair would do.</param>
/// <param name="results">The scrub's results for its replicas. After a dry run, the driver does not know them.</param>
/// <param name="scrubbedEpoch">The shard's epoch during the scrub.</param>
/// <param name="order">What may be given up.</param>
internal sealed class RepairChoice(ShardCopies shard, CopyResult[] results, ulong scrubbedEpoch, RepairOrder order)
{
    private readonly PlannedRepair blank = new(shard.ShardId, shard.Collection);

    private CopyDescription[] Damaged =>
        field ??= [.. shard.Copies.Where(copy => !copy.SearchOnly).Select(AddFindings).Where(copy => copy.Damaged)];

    private bool IsUnderWay => shard.RepairState is RepairState.UnderWay or RepairState.AwaitsScrub;

    /// <summary>Plans the repair; null if there is nothing to repair or to report.</summary>
    public PlannedRepair? Plan()
    {
        var repair = PlanRepair();
        var named = Array.Find(Damaged, copy => copy.WorkerId == order.WorkerId && copy.Disputed);
        if (repair?.Refusal is null || named is null || !order.AcceptsLoss)
        {
            return repair;
        }

        // The driver keeps such a copy from every move, so the operator's word counts even where no repair can follow.
        var request = CreateRequest(named);
        request.OnlyAcceptLoss = true;
        return repair with
        {
            WorkerId = named.WorkerId,
            IdsAtRisk = FindResult(named)?.IdsAtRisk ?? [],
            MayLoseWrites = true,
            Request = request,
        };
    }

    private PlannedRepair? PlanRepair()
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

        if (order.WorkerId is { } workerId)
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

    // A dry run records no scrub. So this adds what the driver would have recorded, and all below read only the result.
    private CopyDescription AddFindings(CopyDescription copy)
    {
        if (FindResult(copy) is not { } result)
        {
            return copy;
        }

        return new CopyDescription(copy)
        {
            Damaged = copy.Damaged || result.Status is not (CopyStatus.Ok or CopyStatus.Unchecked),
            Marked = copy.Marked || result.Status is CopyStatus.Lacking or CopyStatus.Stale,
            Disputed = copy.Disputed || !result.IdsAtRisk.IsEmpty,
            PoorIndex = copy.PoorIndex || result.PoorIndex,
        };
    }

    // The driver may be about to erase what only this scrub has found.
    private PlannedRepair DescribeRunningRepair()
    {
        var repair = blank with { Progress = shard.RepairOutlook };
        if (Choose() is not { } copy)
        {
            return repair;
        }

        return repair with
        {
            WorkerId = copy.WorkerId,
            RemovesFirst = copy.RepairRemovesFirst,
            IdsAtRisk = FindResult(copy)?.IdsAtRisk ?? [],
            MayLoseWrites = copy.Disputed,
        };
    }

    // With several marked or unverified copies, the driver refuses the first, and says why.
    private CopyDescription? Choose()
    {
        var distrusted = Array.Find(Damaged, copy => copy.Marked) ?? Array.Find(Damaged, copy => !copy.Proven);
        if (distrusted is not null)
        {
            return distrusted;
        }

        // Only the counts can blame one copy without a mark.
        if (Damaged is [var outvoted])
        {
            return outvoted;
        }

        // Where copies differ, only the operator can say which is wrong.
        var areOnlyIndexesPoor =
            Damaged.All(copy => copy.PoorIndex) && results.All(result => result.DifferingIds.IsEmpty);
        return areOnlyIndexesPoor ? Damaged.FirstOrDefault() : null;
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

        repair = repair with
        {
            RemovesFirst = copy.RepairRemovesFirst,
            Damage = DescribeDamage(copy, result),
            IdsAtRisk = result.IdsAtRisk,
            MayLoseWrites = copy.Disputed,
        };
        return copy.Disputed && !order.AcceptsLoss
            ? repair with { Refusal = "that needs --accept-loss" }
            : repair with { Request = CreateRequest(copy) };
    }

    private CopyToRepair CreateRequest(CopyDescription copy) => new()
    {
        ShardId = shard.ShardId,
        WorkerId = copy.WorkerId,
        Epoch = scrubbedEpoch,
        AcceptLoss = copy.Disputed,
        AtRiskPerMille = FindResult(copy)?.AtRiskPerMille ?? 0,
    };

    private string? FindRefusal(CopyDescription copy)
    {
        if (copy.RepairRefusal.Length > 0)
        {
            return copy.RepairRefusal;
        }

        // The driver would say so itself, had the scrub been recorded.
        var other = Array.Find(Damaged, other => other.WorkerId != copy.WorkerId && other.Marked);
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
        CopyStatus.Ok => "has differed from another copy in its count, or in an earlier scrub",
        _ => result.DescribeStatus(),
    };

    private CopyResult? FindResult(CopyDescription copy) =>
        Array.Find(results, result => result.WorkerId == copy.WorkerId);
}
