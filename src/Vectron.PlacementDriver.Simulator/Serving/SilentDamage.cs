namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>Makes workers lose writes while they report the same progress as the others.</summary>
internal static class SilentDamage
{
    /// <summary>The kinds of writes that can be lost.</summary>
    public static string[] Kinds => ["inserts", "updates", "deletes"];

    /// <summary>Makes writes of one kind, which the chosen workers all lose, and returns those workers.</summary>
    /// <param name="workers">The workers to choose from.</param>
    /// <param name="collection">A collection with at least as many vectors as there are writes.</param>
    /// <param name="kind">One of the <see cref="Kinds"/>.</param>
    /// <param name="writeCount">The number of writes.</param>
    /// <param name="workerCount">The number of workers to damage.</param>
    public static LiveWorker[] Inflict(
        IEnumerable<LiveWorker> workers, LiveCollection collection, string kind, int writeCount, int workerCount)
    {
        var ids = collection.VectorIds;
        Action write = kind switch
        {
            "inserts" => () => collection.Write(writeCount),
            "updates" => () => collection.Update(ids[..writeCount]),
            _ => () => collection.Delete(ids[..writeCount]),
        };

        // Followers go first, because only their copies are repaired unasked.
        ulong[] shardIds = [.. ids.Select(collection.GetShardId).Distinct()];
        var ranked = workers.OrderByDescending(worker => (shardIds.Count(worker.Follows), worker.Id));
        LiveWorker[] chosen = [.. ranked.Take(workerCount)];
        chosen.Aggregate(write, (inner, worker) => () => worker.LoseWritesOf(inner))();
        return chosen;
    }
}
