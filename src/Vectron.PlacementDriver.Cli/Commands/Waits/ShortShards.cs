using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Asks the driver about shards that have fewer replicas than their factor.</summary>
internal static class ShortShards
{
    // Each question makes the driver plan.
    private const int MaxQuestions = 32;

    /// <summary>Whether a shard that is in use has fewer replicas than its factor.</summary>
    public static bool IsShort(ClusterPicture picture, ShardView shard) =>
        !shard.Retiring
        && picture.Collections.TryGetValue(shard.Collection, out var collection)
        && shard.Replicas.Count < collection.ReplicationFactor;

    /// <summary>Says why shards are short, and what happens next; empty if the driver does not say.</summary>
    public static async Task<string> FetchOutlookAsync(Session session, CancellationToken cancellationToken)
    {
        var findings = (await session.FetchStatusAsync(cancellationToken)).Health.Findings;
        return findings.FirstOrDefault(finding => finding.Check == Checks.ShardsUnderReplicated.Name)?.Outlook ?? "";
    }

    /// <summary>
    /// Lists by shard id the former members, in the order in which they left. Shards without an answer are left out.
    /// </summary>
    public static async Task<Dictionary<ulong, ulong[]>> FetchFormerMembersAsync(
        Session session, IEnumerable<ShardView> shards, CancellationToken cancellationToken)
    {
        var idsByShardId = new Dictionary<ulong, ulong[]>();
        try
        {
            foreach (var shard in shards.Take(MaxQuestions))
            {
                var request = new ExplainShardRequest { ShardId = shard.ShardId };
                var explanation = (await session.Admin.ExplainShardAsync(request, null, cancellationToken)).Value;
                if (explanation.FormerMembers is { } formerMembers)
                {
                    idsByShardId[shard.ShardId] = [.. formerMembers.WorkerIds];
                }
            }
        }
        catch (PlacementDriverException)
        {
            // The wait includes the other shards. A failed question must not keep the worker from retiring.
        }

        return idsByShardId;
    }
}
