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
        (int SinceLevel, string What, string Noun, Func<int> Count)[] safeguards =
        [
            (FeatureLevels.CompleteCopies, "the record of unverified replicas in", "shard", () => CountShards(replica => replica.Copy == CopyHealth.Unverified)),
            (FeatureLevels.MarkedCopies, "the marks on incomplete copies in", "shard", () => state.Shards.Values.Count(shard => !shard.GetMarkedWorkerIds().IsEmpty)),
            (FeatureLevels.CollectionOptions, "the delete protection of", "collection", () => state.Collections.Values.Count(collection => collection.IsDeleteProtected)),
            (FeatureLevels.CollectionOptions, "the chosen shard count of", "collection", () => state.Collections.Values.Count(collection => collection.ChosenShards is not null)),
            (FeatureLevels.ScrubRecords, "the record of poor indexes in", "shard", () => CountShards(replica => replica.HasPoorIndex)),
            (FeatureLevels.SearchCopies, "the record of what was missed by", "search-only worker", () => state.SearchOnlyWorkerIds.Count),
            (FeatureLevels.PatientPlanning, "the record of manual moves in", "shard",
                () => state.Shards.Values.Count(shard => shard.PlacedByHand is not null)),
            (FeatureLevels.ContinuousScrubs, "the scrub records of", "shard",
                () => state.Shards.Values.Count(shard => shard.Scrub is not null)),
            (FeatureLevels.CopyReasons, "the kinds of marks and doubts in", "shard",
                () => state.Shards.Values.Count(shard => shard.CopyRecords is not null)),
            (FeatureLevels.CopyReasons, "the terms for removing the surplus replicas of", "shard",
                () => state.Shards.Values.Count(shard => shard.Surplus is not null)),
            (FeatureLevels.PromptDeletion, "the record of folders left on", "worker",
                () => state.Workers.Values.Count(worker => worker.LeftFolders is not null)),
            (FeatureLevels.EmptiedShards, "the record that a scrub found nothing in", "shard",
                () => state.Shards.Values.Count(shard => shard.Scrub?.WasEmpty == true)),
        ];
        foreach (var (sinceLevel, what, noun, countAffected) in safeguards)
        {
            var isOmitted = formatLevel < sinceLevel && sinceLevel <= state.FeatureLevel;
            var count = isOmitted ? countAffected() : 0;
            if (count > 0)
            {
                yield return $"{what} {Plural.Of(count, noun)}";
            }
        }

        var laterSettings = SettingCatalog.All.Where(setting => setting.SinceFeatureLevel > formatLevel);
        foreach (var setting in laterSettings.Where(setting => !setting.IsDefault(state.Settings)))
        {
            yield return $"the setting {setting.Name}";
        }

        int CountShards(Func<Replica, bool> matches) => state.Shards.Values.Count(shard => new ShardReplicas(state, shard).Any(matches));
    }
}
