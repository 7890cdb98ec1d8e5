using Vectron.PlacementDriver.Domain.Settings;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>What an operator may choose for a new collection in place of the cluster's settings.</summary>
/// <param name="Shards">The number of shards; 0 for the cluster's setting.</param>
/// <param name="ReplicationFactor">1 to 7, odd unless forced; 0 for the cluster's setting.</param>
/// <param name="Placement">Where the replicas may be.</param>
/// <param name="DeleteProtected">Whether it cannot be deleted.</param>
/// <param name="Forced">Whether to accept an even factor, and fewer suitable workers than the factor.</param>
public sealed record CollectionOptions(int Shards, int ReplicationFactor, CollectionPlacement Placement, bool DeleteProtected, bool Forced)
{
    private const string ShardsSetting = "shards_per_collection";

    /// <summary>Returns an error message for the first invalid value; null when all are valid.</summary>
    internal string? Validate() =>
        (Shards == 0 ? null : SettingsRule.Validate([new SettingValue(ShardsSetting, Shards)])?.Replace(ShardsSetting, "shards", StringComparison.Ordinal))
        ?? (ReplicationFactor == 0 ? null : CollectionRule.FindFactorFault(ReplicationFactor, Forced))
        ?? Placement.Validate();
}
