using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Builds the warnings of commands that delete copies of shards. A warning recommends a scrub if the remaining copies
/// may lack vectors.
/// </summary>
internal static class DiscardWarning
{
    private const string Consequence = "the copy that is given up may be the only one with all vectors";

    private const string OldDriverAdvice =
        $"This version of the driver cannot tell whether replicas are complete, so {Consequence}. "
        + "Upgrade it and run 'vectron-pd scrub' first";

    /// <summary>Describes the risk of moving replicas off a worker.</summary>
    /// <param name="session">The session.</param>
    /// <param name="change">A drain or a manual move.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <returns>The warning; null if there is no risk, or if the change is refused or was already made.</returns>
    public static async Task<string?> DescribeMoveAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        try
        {
            var advice = await AdviseOnMoveAsync(session, change, cancellationToken);
            if (advice is null || await IsRefusedAsync(session, change, cancellationToken))
            {
                return null;
            }

            // A repeated drain deletes no further copies, so it gets no warning.
            var repeatsDrain = change.DrainWorker is not null
                && await IsDrainingAsync(session, change.DrainWorker.WorkerId, cancellationToken);
            return repeatsDrain ? null : advice;
        }
        catch (PlacementDriverException refusal)
            when (refusal.StatusCode is StatusCode.InvalidArgument or StatusCode.NotFound)
        {
            // The change itself reports the bad id.
            return null;
        }
    }

    /// <summary>Describes what a lower replication factor discards.</summary>
    /// <returns>The warning; null if nothing is discarded, or if the driver will refuse the change.</returns>
    public static async Task<string?> DescribeLowerFactorAsync(
        Session session, SetPlacementRequest change, CancellationToken cancellationToken)
    {
        var warning = await DescribeSurplusAsync(session, change, cancellationToken);
        if (warning is null)
        {
            return null;
        }

        var isRefused = await IsRefusedAsync(session, new DryRunRequest { SetPlacement = change }, cancellationToken);
        return isRefused ? null : warning;
    }

    private static async Task<string?> AdviseOnMoveAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var sourceId = change.DrainWorker?.WorkerId ?? change.MoveReplica.SourceWorkerId;
        var request = new DescribeCopiesRequest { WorkerId = sourceId };
        if (await ListIfSupportedAsync(session, request, cancellationToken) is not { } shards)
        {
            return OldDriverAdvice;
        }

        var movedShards = shards.Where(shard => HasReplicaOn(shard, sourceId));
        if (change.MoveReplica is { } move)
        {
            movedShards = movedShards.Where(shard => shard.ShardId == move.ShardId);
        }

        return AskForScrubUnlessComplete(movedShards);
    }

    private static bool HasReplicaOn(ShardCopies shard, string typedWorkerId)
    {
        // The operator may have typed leading zeros.
        var workerId = typedWorkerId.TrimStart('0');
        return shard.Copies.Any(copy => !copy.SearchOnly && Display.Format(copy.WorkerId) == workerId);
    }

    private static async Task<string?> DescribeSurplusAsync(
        Session session, SetPlacementRequest change, CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest { Collection = change.Collection };
        if (await ListIfSupportedAsync(session, request, cancellationToken) is not { } shards)
        {
            return FormatLowerFactorWarning(change, deletedCopies: "copies", OldDriverAdvice);
        }

        var factor = change.Rules.ReplicationFactor;
        var shrinkingShards = shards.Where(shard => CountSurplus(shard, factor) > 0).ToArray();
        if (shrinkingShards.Length == 0)
        {
            return null;
        }

        var surplus = shrinkingShards.Sum(shard => CountSurplus(shard, factor));
        var deletedCopies = surplus == 1 ? "1 copy" : $"{surplus} copies";
        var advice = AdviseOnShrinking(shrinkingShards, change.AcceptLoss);
        return FormatLowerFactorWarning(change, deletedCopies, advice);
    }

    private static string FormatLowerFactorWarning(SetPlacementRequest change, string deletedCopies, string? advice)
    {
        var warning = $"Lowering the replication factor of '{change.Collection}' to {change.Rules.ReplicationFactor} "
            + $"deletes {deletedCopies} of its shards. "
            + "They cannot come back: a worker never rejoins a shard that it has left, "
            + "and workers without full_snapshots cannot fill a new replica";
        return advice is null ? warning : $"{warning}. {advice}";
    }

    private static int CountSurplus(ShardCopies shard, int replicationFactor)
    {
        var replicaCount = shard.Copies.Count(copy => !copy.SearchOnly);
        return Math.Max(0, replicaCount - replicationFactor);
    }

    private static string? AdviseOnShrinking(ShardCopies[] shards, bool acceptsLoss)
    {
        // From feature level 5 on, the driver waits for a scrub by itself. Only such a driver sends ScrubStart.
        var driverWaitsForScrub = shards[0].ScrubStart is not null;
        if (!driverWaitsForScrub)
        {
            return AskForScrubUnlessComplete(shards);
        }

        if (shards.All(shard => shard.KnownComplete))
        {
            return null;
        }

        return acceptsLoss
            ? $"With --accept-loss nothing is checked, so {Consequence}"
            : "They are deleted only after a scrub has found that the others lack nothing that they hold";
    }

    private static string? AskForScrubUnlessComplete(IEnumerable<ShardCopies> shards)
    {
        var collections = shards
            .Where(shard => !shard.KnownComplete)
            .Select(shard => shard.Collection)
            .Distinct(StringComparer.Ordinal)
            .ToArray();
        return collections.Length switch
        {
            0 => null,
            1 => $"The driver cannot know that the replicas of '{collections[0]}' are complete, so {Consequence}. "
                + "Run 'vectron-pd scrub' for that collection first",
            _ => $"The driver cannot know that the replicas of {collections.Length} collections, "
                + $"such as '{collections[0]}', are complete, so {Consequence}. Run 'vectron-pd scrub' for them first",
        };
    }

    // Null if the driver is too old to list copies.
    private static async Task<ImmutableArray<ShardCopies>?> ListIfSupportedAsync(
        Session session, DescribeCopiesRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return (await CopyListing.ReadAsync(session.Admin, request, cancellationToken)).Shards;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    private static async Task<bool> IsDrainingAsync(
        Session session, string workerId, CancellationToken cancellationToken)
    {
        var id = ulong.Parse(workerId, CultureInfo.InvariantCulture);
        var picture = await session.Client.GetPictureAsync(new WatchRequest { WorkerId = id }, null, cancellationToken);
        return picture.Workers.TryGetValue(id, out var worker) && worker.Draining;
    }

    // A change that the driver will refuse gets no warning, so that the operator is not asked to confirm it in vain.
    private static async Task<bool> IsRefusedAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        try
        {
            await ChangeCommand.DryRunAsync(session, new DryRunRequest(change) { SkipPlan = true }, cancellationToken);
            return false;
        }
        catch (PlacementDriverException failure)
        {
            return failure.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument or StatusCode.NotFound;
        }
    }
}
