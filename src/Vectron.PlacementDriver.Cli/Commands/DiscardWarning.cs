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

    /// <summary>Describes the risk of moving replicas off a worker; null if there is none, or if the change is refused or was already made.</summary>
    /// <param name="session">The session.</param>
    /// <param name="change">A drain or a manual move.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public static async Task<string?> DescribeMoveAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest { WorkerId = change.DrainWorker?.WorkerId ?? change.MoveReplica.SourceWorkerId };
        try
        {
            var shards = await TryListAsync(session, request, cancellationToken);
            var movedShards = shards?
                .Where(shard => change.MoveReplica is null || shard.ShardId == change.MoveReplica.ShardId)
                .Where(shard => HasReplicaOn(shard, request.WorkerId));
            var advice = AskForScrub(movedShards);
            if (advice is null || await IsRefusedAsync(session, change, cancellationToken))
            {
                return null;
            }

            var repeatsDrain = change.DrainWorker is not null
                && await IsDrainingAsync(session, change.DrainWorker.WorkerId, cancellationToken);
            return repeatsDrain ? null : advice;
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode is StatusCode.InvalidArgument or StatusCode.NotFound)
        {
            // The change itself reports the bad id.
            return null;
        }
    }

    /// <summary>Describes what a lower replication factor discards; null if it discards nothing, or if the driver will refuse it.</summary>
    public static async Task<string?> DescribeLowerFactorAsync(Session session, SetPlacementRequest change, CancellationToken cancellationToken)
    {
        var factor = change.Rules.ReplicationFactor;
        var shards = await TryListAsync(session, new DescribeCopiesRequest { Collection = change.Collection }, cancellationToken);

        // Both `shards` and `surplus` are null if the driver is too old to list copies.
        var surplus = shards?.Sum(CountSurplus);
        if (surplus == 0 || await IsRefusedAsync(session, new DryRunRequest { SetPlacement = change }, cancellationToken))
        {
            return null;
        }

        var shrinking = shards?.Where(shard => CountSurplus(shard) > 0).ToArray();
        var advice = AdviseOnShrinking(shrinking, change.AcceptLoss);
        var copies = surplus switch
        {
            null => "copies",
            1 => "1 copy",
            _ => $"{surplus} copies",
        };
        return $"Lowering the replication factor of '{change.Collection}' to {factor} deletes {copies} of its shards. "
            + "They cannot come back: a worker never rejoins a shard that it has left, and workers without full_snapshots cannot fill a new replica"
            + (advice is null ? "" : $". {advice}");

        int CountSurplus(ShardCopies shard) => Math.Max(0, shard.Copies.Count(copy => !copy.SearchOnly) - factor);
    }

    // The worker's id is as the operator typed it, so it may have leading zeros.
    private static bool HasReplicaOn(ShardCopies shard, string workerId) =>
        shard.Copies.Any(copy => !copy.SearchOnly && Display.Format(copy.WorkerId) == workerId.TrimStart('0'));

    private static string? AdviseOnShrinking(ShardCopies[]? shards, bool acceptsLoss)
    {
        // From feature level 5 on, the driver waits for a scrub by itself. Only such a driver sends ScrubStart.
        var driverWaitsForScrub = shards is [{ ScrubStart: not null }, ..];
        if (shards is null || !driverWaitsForScrub)
        {
            return AskForScrub(shards);
        }

        if (shards.All(shard => shard.KnownComplete))
        {
            return null;
        }

        return acceptsLoss
            ? $"With --accept-loss nothing is checked, so {Consequence}"
            : "They are deleted only after a scrub has found that the others lack nothing that they hold";
    }

    // Returns null if all shards are known to be complete. `shards` is null if the driver is too old to list copies.
    private static string? AskForScrub(IEnumerable<ShardCopies>? shards) =>
        shards?.Where(shard => !shard.KnownComplete).Select(shard => shard.Collection).Distinct(StringComparer.Ordinal).ToArray() switch
        {
            null => $"This version of the driver cannot tell whether replicas are complete, so {Consequence}. Upgrade it and run 'vectron-pd scrub' first",
            [] => null,
            [var name] => $"The driver cannot know that the replicas of '{name}' are complete, so {Consequence}. Run 'vectron-pd scrub' for that collection first",
            var names => $"The driver cannot know that the replicas of {names.Length} collections, such as '{names[0]}', are complete, so {Consequence}. Run 'vectron-pd scrub' for them first",
        };

    // Null if the driver is too old to list copies.
    private static async Task<ImmutableArray<ShardCopies>?> TryListAsync(Session session, DescribeCopiesRequest request, CancellationToken cancellationToken)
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

    // A repeated drain gets no warning, because it deletes no further copies. Without this check, the new replicas that
    // the first drain is still filling would cause a warning.
    private static async Task<bool> IsDrainingAsync(Session session, string workerId, CancellationToken cancellationToken)
    {
        var id = ulong.Parse(workerId, CultureInfo.InvariantCulture);
        var picture = await session.Client.GetPictureAsync(new WatchRequest { WorkerId = id }, null, cancellationToken);
        return picture.Workers.TryGetValue(id, out var worker) && worker.Draining;
    }

    // A change that the driver will refuse gets no warning, so that the operator is not asked to confirm it in vain.
    private static async Task<bool> IsRefusedAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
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
