using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>Says what is lost when a state is saved in the format of a lower feature level.</summary>
public static class BackupOmissions
{
    /// <summary>Lists what a backup in the given format leaves out, such as "the delete protection of 2 collections".</summary>
    public static IEnumerable<string> Describe(PlacementSnapshot state, int formatLevel)
    {
        foreach (var safeguard in ListSafeguards(state))
        {
            var isKnownToState = state.FeatureLevel >= safeguard.SinceLevel;
            var isKnownToFormat = formatLevel >= safeguard.SinceLevel;
            if (isKnownToState && !isKnownToFormat)
            {
                var count = safeguard.CountAffected();
                if (count > 0)
                {
                    yield return $"{safeguard.Description} {Plural.Of(count, safeguard.Noun)}";
                }
            }
        }

        if (formatLevel < FeatureLevels.DistinctShardIds && state.NewerBackupIds is not null)
        {
            yield return "the ids of a newer backup, which the cluster has yet to skip";
        }

        var laterSettings = SettingCatalog.All.Where(setting => setting.SinceFeatureLevel > formatLevel);
        foreach (var setting in laterSettings.Where(setting => !setting.IsDefault(state.Settings)))
        {
            yield return $"the setting {setting.Name}";
        }
    }

    private static Safeguard[] ListSafeguards(PlacementSnapshot state) =>
    [
        new(FeatureLevels.CompleteCopies, "the record of unverified replicas in", "shard",
            () => CountShardsWithReplica(state, replica => replica.Copy == CopyHealth.Unverified)),
        new(FeatureLevels.MarkedCopies, "the marks on incomplete copies in", "shard",
            () => state.Shards.Values.Count(shard => !shard.GetMarkedWorkerIds().IsEmpty)),
        new(FeatureLevels.CollectionOptions, "the delete protection of", "collection",
            () => state.Collections.Values.Count(collection => collection.IsDeleteProtected)),
        new(FeatureLevels.CollectionOptions, "the chosen shard count of", "collection",
            () => state.Collections.Values.Count(collection => collection.ChosenShards is not null)),
        new(FeatureLevels.ScrubRecords, "the record of poor indexes in", "shard",
            () => CountShardsWithReplica(state, replica => replica.HasPoorIndex)),
        new(FeatureLevels.SearchCopies, "the record of what was missed by", "search-only worker",
            () => state.SearchOnlyWorkerIds.Count),
        new(FeatureLevels.PatientPlanning, "the record of manual moves in", "shard",
            () => state.Shards.Values.Count(shard => shard.PlacedByHand is not null)),
        new(FeatureLevels.ContinuousScrubs, "the scrub records of", "shard",
            () => state.Shards.Values.Count(shard => shard.Scrub is not null)),
        new(FeatureLevels.CopyReasons, "the kinds of marks and doubts in", "shard",
            () => state.Shards.Values.Count(shard => shard.CopyRecords is not null)),
        new(FeatureLevels.CopyReasons, "the terms for removing the surplus replicas of", "shard",
            () => state.Shards.Values.Count(shard => shard.Surplus is not null)),
        new(FeatureLevels.PromptDeletion, "the record of folders left on", "worker",
            () => state.Workers.Values.Count(worker => worker.LeftFolders is not null)),
        new(FeatureLevels.EmptiedShards, "the record that a scrub found nothing in", "shard",
            () => state.Shards.Values.Count(shard => shard.Scrub?.WasEmpty == true)),
    ];

    private static int CountShardsWithReplica(PlacementSnapshot state, Func<Replica, bool> matches) =>
        state.Shards.Values.Count(shard => new ShardReplicas(state, shard).Any(matches));

    private sealed record Safeguard(int SinceLevel, string Description, string Noun, Func<int> CountAffected);
}
