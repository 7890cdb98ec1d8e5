using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>Runs the scrub that the driver needs before it removes replicas for a lower replication factor.</summary>
internal static class RemovalScrub
{
    /// <summary>Scrubs the shards of a collection that have surplus replicas, unless their copies are known to be complete.</summary>
    /// <returns>A sentence about the scrub, or null if none was needed; and warnings about what still waits.</returns>
    public static async Task<(string? Summary, ImmutableArray<string> Warnings)> RunAsync(
        Session session, string collection, int replicationFactor, ScrubOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var waiting = (await ListAsync(session, collection, cancellationToken)).RemoveAll(shard => shard.ScrubStart is null
                || shard.Copies.Count(copy => !copy.SearchOnly) <= replicationFactor
                || shard is { KnownComplete: true, RemovalObstacle: "" });
            if (waiting.IsEmpty)
            {
                return (null, []);
            }

            var report = await new Scrubber(session.Client, options, TimeProvider.System).RunWithProgressAsync(waiting, cancellationToken);
            var warnings = report.Copies.Where(copy => copy.Status != CopyStatus.Ok).DistinctBy(copy => copy.WorkerId).Select(copy => copy.Describe()).ToList();
            if (report.RecordFailure is not null)
            {
                warnings.Add($"the driver could not record the scrub: {report.RecordFailure}");
            }

            if ((await ListAsync(session, collection, cancellationToken)).RemoveAll(shard => shard.RemovalObstacle.Length == 0) is [var first, ..] stillWaiting)
            {
                warnings.Add($"the removal waits in {Plural.Of(stillWaiting.Length, "shard")}: {first.RemovalObstacle}");
            }

            return ($"A scrub compared {report.DescribeSample()}. A sample can miss a small loss.", [.. warnings]);
        }
        catch (PlacementDriverException failure) when (failure.StatusCode != StatusCode.Unimplemented)
        {
            return (null, [$"the change is accepted, but its scrub failed, so removals may wait; see 'vectron-pd doctor': {failure.Message}"]);
        }
        catch (PlacementDriverException)
        {
            // A driver that cannot list copies waits for no scrub.
            return (null, []);
        }
    }

    private static async Task<ImmutableArray<ShardCopies>> ListAsync(Session session, string collection, CancellationToken cancellationToken) =>
        (await CopyListing.ReadAsync(session.Admin, new DescribeCopiesRequest { Collection = collection }, cancellationToken)).Shards;
}
