using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A state with the health of each shard, shared by all browsers.</summary>
internal sealed class PageState
{
    private static readonly (string Status, bool HasLeader) FullHealth = (HealthNames.Of(ShardHealth.Full), true);

    // Holds only the unhealthy shards, because most shards are healthy.
    private readonly Dictionary<ulong, (string Status, bool HasLeader)> unsound = [];

    public PageState(EvaluatedState source)
    {
        Source = source;
        Health = PageHealth.Of(source);
        foreach (var shard in Snapshot.Shards.Values)
        {
            var tally = ShardTally.Of(Snapshot, shard);
            var health = (HealthDescription.StatusOf(tally), tally.HasLeader);
            if (health != FullHealth)
            {
                unsound[shard.Id] = health;
            }
        }
    }

    /// <summary>The state and its health report.</summary>
    public EvaluatedState Source { get; }

    /// <summary>The state.</summary>
    public PlacementSnapshot Snapshot => Source.Snapshot;

    /// <summary>The health of the cluster.</summary>
    public PageHealth Health { get; }

    /// <summary>The health of a shard.</summary>
    public (string Status, bool HasLeader) HealthOf(ulong shardId) => unsound.GetValueOrDefault(shardId, FullHealth);

    /// <summary>
    /// Finds the shards whose health differs from an earlier state. A shard's health can change even if only its
    /// workers changed.
    /// </summary>
    public IEnumerable<Shard> FindShardsWithChangedHealth(PageState before) => ReferenceEquals(before, this) ? [] : unsound.Keys.Union(before.unsound.Keys)
        .Where(id => HealthOf(id) != before.HealthOf(id))
        .Select(Snapshot.FindShard)
        .OfType<Shard>();
}
