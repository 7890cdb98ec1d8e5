using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Starts planned splits and merges. Each plan is checked again against the current state, and skipped if it is no
/// longer allowed. The outcome is the number of plans that were started. If all plans are skipped, the command is
/// rejected. The reason is <see cref="RejectionReason.LimitReached"/> if the first plan would have created too many
/// shards, and <see cref="RejectionReason.Outdated"/> otherwise. While the cluster is frozen, the command is rejected
/// with <see cref="RejectionReason.FailedPrecondition"/>.
/// </summary>
/// <param name="Reshapes">The requested splits and merges, the most urgent first.</param>
public sealed record StartReshapes(ImmutableArray<ReshapeStart> Reshapes) : Command
{
    private const int MaxReasonBytes = 1_000;

    /// <summary>
    /// True if the proposer takes backups, so that the thresholds' reshapes wait for one; otherwise null.
    /// </summary>
    public bool? TakesBackups { get; init; }

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Reshapes.IsDefault || Reshapes.Contains(null!))
        {
            return "the list of splits and merges is missing or holds a null";
        }

        foreach (var start in Reshapes)
        {
            if (!IsWellFormed(start))
            {
                return InvariantText.Of(
                    $"a split names one shard and its epoch, a merge two, and the reason is text of at most {MaxReasonBytes} bytes");
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (TakesBackups is not null)
        {
            return Level13.GuardedSplits;
        }

        var hasCodedReason = !Reshapes.IsDefault && Reshapes.Any(start => start is { Reason.Code: not null });
        return hasCodedReason ? Level2.CodedMessages : FeatureLevels.First;
    }

    /// <inheritdoc/>
    public override bool MayCreateShards() => true;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingReshaped.With());
        }

        ulong startedCount = 0;
        CommandOutcome? firstRejection = null;
        foreach (var start in Reshapes)
        {
            if (FindExceededLimit(draft, start) is { } limit)
            {
                firstRejection ??= CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
            }
            else if (ReshapeRule.FindObstacle(new PlacementContext(draft), start) is { } obstacle)
            {
                firstRejection ??= CommandOutcome.Rejected(RejectionReason.Outdated, obstacle);
            }
            else
            {
                var request = SplitRequest.Find(draft, start.Origins[0]);
                var awaitsBackup = request is null ? TakesBackups == true : !request.SkipsBackup;
                ReshapeSteps.Begin(draft, start, awaitsBackup);
                startedCount++;
            }
        }

        if (startedCount == 0 && firstRejection is not null)
        {
            return firstRejection;
        }

        return CommandOutcome.Accepted(startedCount);
    }

    private static bool IsWellFormed(ReshapeStart start)
    {
        var originCount = start.Kind == ReshapeKind.Split ? 1 : 2;
        var hasOrigins = !start.Origins.IsDefault && start.Origins.Length == originCount;
        var hasEpochs = !start.Epochs.IsDefault && start.Epochs.Length == originCount;
        return Enum.IsDefined(start.Kind) && hasOrigins && hasEpochs && HasValidReason(start);
    }

    private static bool HasValidReason(ReshapeStart start) => start.Reason.Validate("reason", MaxReasonBytes) is null;

    private static CodedMessage? FindExceededLimit(PlacementDraft draft, ReshapeStart start)
    {
        // The origins still exist while their successors form, so even a merge needs room for one more shard.
        var successorCount = ReshapeRule.CountSuccessors(draft, start);
        if (draft.ShardCount + successorCount > draft.Settings.MaxShards)
        {
            return MessageCode.TooManyShards.With(draft.ShardCount, draft.Settings.MaxShards);
        }

        // Shard ids must fit in 32 bits, because two protocol messages use 32-bit fields for them.
        var lastShardId = draft.NextShardId + (uint)successorCount - 1;
        return lastShardId > uint.MaxValue ? MessageCode.ShardIdsUsedUp.With((ulong)uint.MaxValue) : null;
    }
}
