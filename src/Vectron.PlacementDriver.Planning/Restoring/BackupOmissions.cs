using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Restoring;

/// <summary>Says what is lost when a state is saved in the format of a lower level that is still served.</summary>
public static class BackupOmissions
{
    /// <summary>Explains what a backup in the given format must not leave out; null if nothing.</summary>
    public static string? FindObstacle(PlacementSnapshot state, int formatLevel)
    {
        if (formatLevel < FeatureLevels.Revocations && state.Revocations is { } revocations)
        {
            return $"it would drop the revocation of {Plural.Of(revocations.Length, "name")}, and let them in again";
        }

        // The format would list such a replica under its worker's id, and its group would remove the real member.
        var shardCount = formatLevel < FeatureLevels.Rejoins
            ? state.Shards.Values.Count(shard => shard.HasHostWithOwnNodeId)
            : 0;
        if (shardCount > 0)
        {
            return $"it would drop the node ids under which workers have joined {Plural.Of(shardCount, "shard")}";
        }

        return null;
    }

    /// <summary>Lists what a backup in the given format leaves out.</summary>
    public static IEnumerable<string> Describe(PlacementSnapshot state, int formatLevel)
    {
        if (formatLevel < FeatureLevels.DistinctShardIds && state.NewerBackupIds is not null)
        {
            yield return "the ids of a newer backup, which the cluster has yet to skip";
        }

        if (formatLevel < FeatureLevels.HistoryActors && state.History.Entries.Any(entry => entry.By is not null))
        {
            yield return "the callers' names in the history";
        }
    }
}
