using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>Options that override the cluster's settings for a new collection.</summary>
/// <param name="Shards">The number of shards; 0 for the cluster's setting.</param>
/// <param name="ReplicationFactor">
/// The number of replicas per shard, from 1 to 7; 0 for the cluster's setting. An even number is allowed only if
/// <paramref name="Forced"/> is true.
/// </param>
/// <param name="Placement">The rules for where the replicas may be placed.</param>
/// <param name="DeleteProtected">Whether the collection is protected from deletion.</param>
/// <param name="Forced">
/// Whether to create the collection even if the replication factor is an even number or exceeds the number of suitable
/// workers.
/// </param>
public sealed record CollectionOptions(int Shards, int ReplicationFactor, CollectionPlacement Placement, bool DeleteProtected, bool Forced)
{
    private const string ShardsSetting = "shards_per_collection";
    private const int UseClusterSetting = 0;

    /// <summary>Returns an error message for the first invalid value; null when all are valid.</summary>
    internal string? Validate() => ValidateShards() ?? ValidateReplicationFactor() ?? Placement.Validate();

    private string? ValidateShards()
    {
        if (Shards == UseClusterSetting)
        {
            return null;
        }

        // The shard count has the same limits as the cluster's setting, but the error must name this option.
        var error = SettingsRule.Validate([new SettingValue(ShardsSetting, Shards)]);
        return error?.Replace(ShardsSetting, "shards", StringComparison.Ordinal);
    }

    private string? ValidateReplicationFactor() => ReplicationFactor == UseClusterSetting
        ? null
        : CollectionRule.ValidateReplicationFactor(ReplicationFactor, Forced);
}
