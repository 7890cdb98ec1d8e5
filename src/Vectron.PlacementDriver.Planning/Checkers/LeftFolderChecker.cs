using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports the folders that a worker keeps because it was away when their collection was deleted.</summary>
internal sealed class LeftFolderChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.DeletedShardFolders;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var left = worker.LeftFolders;
        if (worker.IsRetired || left is null)
        {
            return null;
        }

        var collections = left.Folders
            .GroupBy(folder => folder.Collection, folder => folder.ShardId)
            .Select(group => DescribeFolders(collectionName: group.Key, shardIds: group));
        var problem = $"{DescribeWorker(worker)} was away during a deletion, "
            + $"and keeps the folders of {string.Join(" and ", collections)}";
        if (left.Folders.Length >= LeftFolders.MaxFolders)
        {
            problem += ", and perhaps of more";
        }

        var advice = "delete these folders from the worker's data directory; the worker no longer opens them";
        var isStillAway = left.UntilUnixMs == 0;
        var outlook = isStillAway
            ? "If the worker returns without a restart, it deletes them itself."
            : $"The driver cannot see folders, so it reports them until {Wording.FormatTime(left.UntilUnixMs)}.";
        return new Violation(Severity.Warning, problem, advice) { Outlook = outlook };
    }

    private static string DescribeFolders(string collectionName, IEnumerable<ulong> shardIds)
    {
        var folderNames = shardIds.Select(id => InvariantText.Of($"shard-{id}"));
        return $"collection {QuotedText.Whole(collectionName)} ({string.Join(", ", folderNames)})";
    }
}
