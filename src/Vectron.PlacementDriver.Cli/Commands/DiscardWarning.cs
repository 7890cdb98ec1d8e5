using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Builds the warnings of commands that delete copies of shards. A change that the driver will refuse gets no warning,
/// so that the operator is not asked to confirm it in vain.
/// </summary>
internal static class DiscardWarning
{
    /// <summary>Describes the risk of moving replicas off a worker.</summary>
    /// <param name="session">The session.</param>
    /// <param name="change">A drain or a manual move.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <returns>The warning; null if there is no risk, or if the change is refused or was already made.</returns>
    public static async Task<string?> DescribeDrainOrMoveAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        try
        {
            var warning = await BuildMoveWarningAsync(session, change, cancellationToken);
            if (warning is null || await IsRefusedAsync(session, change, cancellationToken))
            {
                return null;
            }

            // A repeated drain deletes no further copies, so it gets no warning.
            var repeatsDrain = change.DrainWorker is not null
                && await IsDrainingAsync(session, change.DrainWorker.WorkerId, cancellationToken);
            return repeatsDrain ? null : warning;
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
        Session session, SetPlacementRequest change, int factor, CancellationToken cancellationToken)
    {
        var warning = await LowerFactorWarning.BuildAsync(session, change, factor, cancellationToken);
        if (warning is null)
        {
            return null;
        }

        var isRefused = await IsRefusedAsync(session, new DryRunRequest { SetPlacement = change }, cancellationToken);
        return isRefused ? null : warning;
    }

    private static async Task<string?> BuildMoveWarningAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var sourceId = change.DrainWorker?.WorkerId ?? change.MoveReplica.SourceWorkerId;
        var request = new DescribeCopiesRequest { WorkerId = sourceId };
        var listing = await CopyListing.ReadAsync(session.Admin, request, cancellationToken);
        var movedShards = listing.Shards.AsEnumerable();
        if (change.MoveReplica is { } move)
        {
            movedShards = movedShards.Where(shard => shard.ShardId == move.ShardId);
        }

        // The driver has accepted the id, so it is a number.
        return DiscardAdvice.FindWarning([.. movedShards], ulong.Parse(sourceId, CultureInfo.InvariantCulture));
    }

    private static async Task<bool> IsDrainingAsync(
        Session session, string workerId, CancellationToken cancellationToken)
    {
        var id = ulong.Parse(workerId, CultureInfo.InvariantCulture);
        var picture = await ClusterStateReader.FetchWorkerAsync(session, id, cancellationToken);
        return picture.Workers.TryGetValue(id, out var worker) && worker.Draining;
    }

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
            // Only these codes are refusals. A timeout, for example, leaves open whether the change is accepted.
            return failure.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument or StatusCode.NotFound;
        }
    }
}
