using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>
/// Warns of the vectors that a refill is known to remove. A refill overwrites the data of one worker, the target, with
/// that of another, the donor.
/// </summary>
internal static class RefillLosses
{
    private const int MaxLossesShown = 4;

    /// <summary>
    /// Returns sentences to append to the advice to refill workers; empty if no loss is known. Each begins by ending
    /// the previous sentence: ". Refilling worker 1 from worker 2 would remove vectors of shard 7".
    /// </summary>
    public static AdviceText Describe(PlacementSnapshot snapshot, IEnumerable<ulong> targetIds)
    {
        // One example is enough for each pair of workers.
        var losses = targetIds.SelectMany(id => FindRefillLosses(snapshot, id))
            .DistinctBy(loss => (loss.TargetId, loss.DonorId))
            .ToArray();
        var sentences = string.Concat(losses.Take(MaxLossesShown).Select(DescribeLoss));
        return losses.Length > MaxLossesShown
            ? $"{sentences}. Other refills would remove some too: see " + ShellCommand.Of("scrub --all")
            : sentences;
    }

    // A refill loses what its target holds and its donor lacks.
    private static IEnumerable<RefillLoss> FindRefillLosses(PlacementSnapshot snapshot, ulong targetId)
    {
        foreach (var shard in WorkerCopies.GetShards(snapshot, snapshot.Workers[targetId]))
        {
            foreach (var difference in ScrubDifferences.FindAll(snapshot, shard))
            {
                if (difference.HolderId == targetId)
                {
                    yield return new RefillLoss(targetId, DonorId: difference.WorkerId, shard.Id, difference.VectorId);
                }
            }
        }
    }

    private static string DescribeLoss(RefillLoss loss)
    {
        var refill = InvariantText.Of($"Refilling worker {loss.TargetId} from worker {loss.DonorId}");
        var example = loss.VectorId is null ? "" : $", such as {QuotedText.Of(loss.VectorId)}";
        return InvariantText.Of($". {refill} would remove vectors of shard {loss.ShardId}{example}");
    }

    private readonly record struct RefillLoss(ulong TargetId, ulong DonorId, ulong ShardId, string? VectorId);
}
