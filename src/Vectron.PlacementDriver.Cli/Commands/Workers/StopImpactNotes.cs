using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Writes the notes for the dry run of a command that takes a worker out of service.</summary>
internal static class StopImpactNotes
{
    private const int MaxListedShards = 5;

    /// <summary>
    /// Describes how stopping a worker would affect its shards. Returns an empty array for a worker that the driver
    /// does not know, because such a worker holds no replicas.
    /// </summary>
    public static async Task<ImmutableArray<string>> FetchAsync(
        Session session, string id, CancellationToken cancellationToken)
    {
        try
        {
            var request = new CanStopRequest { WorkerIds = { id } };
            var response = await session.Admin.CanStopAsync(request, call: null, cancellationToken);
            return DescribeLoss(response.Value);
        }
        catch (PlacementDriverException notFound) when (notFound.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }

    private static ImmutableArray<string> DescribeLoss(CanStopResponse stopImpact)
    {
        var exampleIds = string.Join(", ", stopImpact.LosingQuorum.Take(MaxListedShards));
        var shardsWithoutReplacement = stopImpact.ShardsWithoutRefill;
        (int ShardCount, string Consequence)[] losses =
        [
            (stopImpact.ShardsLosingQuorum, $"lose their quorum (ids include {exampleIds})"),
            (stopImpact.ShardsLosingRedundancy, "serve with reduced redundancy"),
            (shardsWithoutReplacement, "have no eligible worker for a replacement replica"),
        ];
        var sentences = losses
            .Where(loss => loss.ShardCount > 0)
            .Select(loss =>
                $"Number of shards that would {loss.Consequence} while the worker is away: {loss.ShardCount}.");
        return [.. sentences];
    }
}
