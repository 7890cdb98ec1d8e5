using System.Globalization;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Benchmarks.States;

/// <summary>States of a large cluster that need different amounts of planning.</summary>
internal sealed class PlanningStates
{
    private readonly int workerCount;

    /// <summary>Builds the states.</summary>
    /// <param name="workerCount">The number of workers, at least 200. There are ten times as many shards.</param>
    /// <param name="progress">Receives progress messages.</param>
    public PlanningStates(int workerCount, Action<string>? progress = null)
    {
        this.workerCount = workerCount;
        Balanced = SyntheticState.GetOrCreate(workerCount, progress).StateMachine.Current;

        // TrustReplicas declares that every new replica will get all of its shard's data. The planner cannot prove that
        // by itself, so without this setting it would plan no moves.
        Balanced = Balanced with { Settings = Balanced.Settings with { TrustReplicas = 1 } };
        OneWorkerDead = MovePlan.CreateHypotheticalState(Balanced, [], GetScatteredWorkerIds(1));
        HundredWorkersDead = MovePlan.CreateHypotheticalState(Balanced, [], GetScatteredWorkerIds(100));
        HundredWorkersDraining = MovePlan.CreateHypotheticalState(Balanced, GetScatteredWorkerIds(100), []);
        DisksFull = Balanced with
        {
            Workers = Balanced.Workers.SetItems(Balanced.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
            {
                Load = worker.Load with { DiskMilliPercent = worker.Id % 5 == 0 ? 90_000 : 82_000 },
            }))),
        };
        HundredWorkersAdded = Balanced with
        {
            Workers = Balanced.Workers.SetItems(Enumerable.Range(workerCount + 1, 100).Select(id => KeyValuePair.Create(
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
            Workers = Balanced.Workers.SetItems(HundredWorkersAdded.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
            {
                Location = new WorkerLocation("", worker.Shards.IsEmpty ? "new" : worker.Id % 2 == 0 ? "even" : "odd", ""),
            }))),
        };
        ZoneAddedWithoutTrustedReplicas = ZoneAdded with { Settings = ZoneAdded.Settings with { TrustReplicas = null } };
        SingleWorkerZoneAdded = ZoneAdded with { Workers = ZoneAdded.Workers.Keys.Skip(workerCount + 1).Aggregate(ZoneAdded.Workers, (remaining, id) => remaining.Remove(id)) };
        BalancedWithLoads = WithShardLoads(_ => 1_000_000);
        EveryHundredthShardHeavy = WithShardLoads(shard => shard % 100 == 0 ? 10_000_000 : 1_000_000);
    }

    /// <summary>Nothing has to move.</summary>
    public PlacementSnapshot Balanced { get; }

    /// <summary>One worker died.</summary>
    public PlacementSnapshot OneWorkerDead { get; }

    /// <summary>100 workers with 3,000 replicas in total have died.</summary>
    public PlacementSnapshot HundredWorkersDead { get; }

    /// <summary>100 workers with 3,000 replicas in total are draining.</summary>
    public PlacementSnapshot HundredWorkersDraining { get; }

    /// <summary>Every fifth disk is full, and the other disks have too little space to accept more replicas.</summary>
    public PlacementSnapshot DisksFull { get; }

    /// <summary>A hundred workers have joined. To restore the balance, 2,970 replicas must move to them.</summary>
    public PlacementSnapshot HundredWorkersAdded { get; }

    /// <summary>A hundred workers joined in a third zone, so every shard has to move a replica.</summary>
    public PlacementSnapshot ZoneAdded { get; }

    /// <summary>
    /// Like <see cref="ZoneAdded"/>, but without TrustReplicas. No shard may move, because a new replica might not get
    /// the shard's data.
    /// </summary>
    public PlacementSnapshot ZoneAddedWithoutTrustedReplicas { get; }

    /// <summary>
    /// The third zone has only one worker. Most shards must wait, because a worker accepts only a limited number of
    /// moves at a time.
    /// </summary>
    public PlacementSnapshot SingleWorkerZoneAdded { get; }

    /// <summary>Every worker reports its replicas' loads, which are balanced.</summary>
    public PlacementSnapshot BalancedWithLoads { get; }

    /// <summary>Every hundredth shard is ten times as heavy as the others.</summary>
    public PlacementSnapshot EveryHundredthShardHeavy { get; }

    // Picks workers that are spread over the cluster, so that hardly any shard loses two replicas.
    private ulong[] GetScatteredWorkerIds(int count) => [.. Enumerable.Range(0, count).Select(i => (ulong)((i * (workerCount / count)) + 1))];

    private PlacementSnapshot WithShardLoads(Func<ulong, long> getVectorCount) => Balanced with
    {
        Workers = Balanced.Workers.SetItems(Balanced.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with
        {
            ShardLoads = [.. worker.Shards.Select(id => new ShardLoad(id, getVectorCount(id), 10_000))],
        }))),
    };
}
