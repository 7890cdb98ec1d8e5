using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Benchmarks.States;

/// <summary>States of a large cluster that need different amounts of planning.</summary>
internal sealed class PlannedStates
{
    private readonly int workers;

    /// <summary>Builds the states.</summary>
    /// <param name="workers">The number of workers, at least 200. There are ten times as many shards.</param>
    /// <param name="progress">Receives progress messages.</param>
    public PlannedStates(int workers, Action<string>? progress = null)
    {
        this.workers = workers;
        Balanced = GrownState.Of(workers, progress).Machine.Current;

        // Otherwise no replica could be proven complete, and nothing would move.
        Balanced = Balanced with { Settings = Balanced.Settings with { TrustReplicas = 1 } };
        OneDead = MovePlan.Suppose(Balanced, [], ScatteredWorkerIds(1));
        HundredDead = MovePlan.Suppose(Balanced, [], ScatteredWorkerIds(100));
        HundredDraining = MovePlan.Suppose(Balanced, ScatteredWorkerIds(100), []);
        DisksFull = Balanced with
        {
            Workers = Balanced.Workers.SetItems(Balanced.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
            {
                Load = worker.Load with { DiskMilliPercent = worker.Id % 5 == 0 ? 90_000 : 82_000 },
            }))),
        };
        HundredNew = Balanced with
        {
            Workers = Balanced.Workers.SetItems(Enumerable.Range(workers + 1, 100).Select(id => KeyValuePair.Create(
                (ulong)id,
                Balanced.Workers[1] with
                {
                    Id = (ulong)id,
                    RaftAddress = string.Create(CultureInfo.InvariantCulture, $"new-{id}:9191"),
                    Shards = [],
                }))),
        };
        ZoneAdded = Balanced with
        {
            Workers = Balanced.Workers.SetItems(HundredNew.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
            {
                Location = new WorkerLocation("", worker.Shards.IsEmpty ? "new" : worker.Id % 2 == 0 ? "even" : "odd", ""),
            }))),
        };
        ZoneAddedWithoutProof = ZoneAdded with { Settings = ZoneAdded.Settings with { TrustReplicas = null } };
        TinyZoneAdded = ZoneAdded with { Workers = ZoneAdded.Workers.Keys.Skip(workers + 1).Aggregate(ZoneAdded.Workers, (all, id) => all.Remove(id)) };
        Weighed = WithShardLoads(_ => 1_000_000);
        HundredHeavy = WithShardLoads(shard => shard % 100 == 0 ? 10_000_000 : 1_000_000);
    }

    /// <summary>Nothing has to move.</summary>
    public PlacementSnapshot Balanced { get; }

    /// <summary>One worker died.</summary>
    public PlacementSnapshot OneDead { get; }

    /// <summary>100 workers with 3,000 replicas have died.</summary>
    public PlacementSnapshot HundredDead { get; }

    /// <summary>100 workers with 3,000 replicas are draining.</summary>
    public PlacementSnapshot HundredDraining { get; }

    /// <summary>Every fifth disk is full, and the other disks are too full to take replicas from those disks.</summary>
    public PlacementSnapshot DisksFull { get; }

    /// <summary>A hundred workers joined and need 2,970 replicas.</summary>
    public PlacementSnapshot HundredNew { get; }

    /// <summary>A hundred workers joined in a third zone, so every shard has to move a replica.</summary>
    public PlacementSnapshot ZoneAdded { get; }

    /// <summary>Like <see cref="ZoneAdded"/>, but no shard may move, because new replicas might be empty.</summary>
    public PlacementSnapshot ZoneAddedWithoutProof { get; }

    /// <summary>The third zone has one worker, so the move limit of that worker blocks all other shards.</summary>
    public PlacementSnapshot TinyZoneAdded { get; }

    /// <summary>Every worker reports its replicas' loads, which are balanced.</summary>
    public PlacementSnapshot Weighed { get; }

    /// <summary>Every hundredth shard is ten times as heavy as the others.</summary>
    public PlacementSnapshot HundredHeavy { get; }

    // Changes workers that are spread over the cluster, so that hardly any shard loses two replicas.
    private ulong[] ScatteredWorkerIds(int count) => [.. Enumerable.Range(0, count).Select(i => (ulong)((i * (workers / count)) + 1))];

    private PlacementSnapshot WithShardLoads(Func<ulong, long> vectorsOf) => Balanced with
    {
        Workers = Balanced.Workers.SetItems(Balanced.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
        {
            ShardLoads = [.. worker.Shards.Select(id => new ShardLoad(id, vectorsOf(id), 10_000))],
        }))),
    };
}
