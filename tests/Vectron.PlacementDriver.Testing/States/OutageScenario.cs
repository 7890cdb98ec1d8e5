using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>
/// A tenant is deleted, two failures of two workers each overlap, and then a drain moves 300 replicas. Its moves push
/// everything else out of the history's first list.
/// </summary>
internal sealed class OutageScenario
{
    public const string DeletedTenant = "gone";
    public const string Deleter = "operator/tom";

    // Each failure is noticed after 30 s. The first begins at 12:01, and lasts 2 min. The second lasts 3 min.
    public const string FirstLength = "2 min 5 s";
    public const string SecondLength = "3 min 5 s";

    private const long MinuteMs = 60_000;
    private const long StepMs = 5_000;

    private static readonly Lazy<OutageScenario> Played = new(() => new OutageScenario());

    private readonly TestCluster cluster = new() { UnixMs = Start.ToUnixTimeMilliseconds() };
    private readonly SimulatedWorkers workers;

    private OutageScenario()
    {
        workers = new SimulatedWorkers(cluster);
        CreateTenants();
        cluster.Apply([new Proposal(Guid.Empty, new DeleteCollection(DeletedTenant)) { By = Deleter }]);
        Run(MinuteMs / 2);

        var shards = State.Shards.Values.Where(shard => !shard.Retiring).ToArray();
        var (first, second) = (shards[0], shards.First(shard => !shard.Replicas.Intersect(shards[0].Replicas).Any()));
        (FirstTenant, SecondTenant) = (first.Collection, second.Collection);
        (FirstWorkers, SecondWorkers) = ([.. first.Replicas.Take(2).Order()], [.. second.Replicas.Take(2).Order()]);
        var affected = shards.ToLookup(
            shard => shard.Replicas.Intersect([.. FirstWorkers, .. SecondWorkers]).Count() >= 2,
            shard => shard.Collection);
        (AffectedTenants, SparedTenant) = ([.. affected[true]], affected[false].First());

        Fail();
        Drain();
    }

    public static DateTimeOffset Start { get; } = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    public static OutageScenario Instance => Played.Value;

    public PlacementSnapshot State => cluster.Current;

    /// <summary>A tenant that only the first failure affects.</summary>
    public string FirstTenant { get; }

    /// <summary>A tenant that only the second failure affects.</summary>
    public string SecondTenant { get; }

    public string SparedTenant { get; }

    public string[] AffectedTenants { get; }

    public ulong[] FirstWorkers { get; }

    public ulong[] SecondWorkers { get; }

    public ulong DrainedWorker { get; private set; }

    private void CreateTenants()
    {
        Set(("shards_per_collection", 1), ("history_kept", 550), ("max_moves_per_worker", 300));
        for (var number = 1; number <= 8; number++)
        {
            cluster.SendHeartbeat(cluster.Register(number).Id);
        }

        foreach (var name in Enumerable.Range(1, 12).Select(number => $"tenant-{number:00}").Append(DeletedTenant))
        {
            cluster.CreateCollection(name).IsAccepted.Should().BeTrue();
        }

        workers.Bootstrap();
    }

    private void Fail()
    {
        workers.DeadWorkers.UnionWith(FirstWorkers);
        Run(MinuteMs);
        workers.DeadWorkers.UnionWith(SecondWorkers);
        Run(MinuteMs);
        workers.DeadWorkers.ExceptWith(FirstWorkers);
        Run(2 * MinuteMs);
        workers.DeadWorkers.Clear();
        Run(MinuteMs);
    }

    private void Drain()
    {
        Set(("shards_per_collection", 800));
        cluster.CreateCollection("bulk").IsAccepted.Should().BeTrue();
        workers.Bootstrap();
        var fullest = State.Workers.Values.MaxBy(worker => worker.Shards.Count)!;
        fullest.Shards.Count.Should().BeGreaterThanOrEqualTo(300);
        DrainedWorker = fullest.Id;
        cluster.Apply([new Proposal(Guid.Empty, new DrainWorker(DrainedWorker)) { By = "operator/anna" }]);
        workers.RunUntil(() => cluster.Worker(DrainedWorker).Shards.IsEmpty);
        State.History.Entries.Should().NotContain(entry => entry.By != null, "the moves must fill the first list");
    }

    private void Set(params (string Name, long Value)[] values)
    {
        var command = new UpdateSettings([.. values.Select(each => new SettingValue(each.Name, each.Value))], "eve");
        cluster.Apply(command).IsAccepted.Should().BeTrue();
    }

    // A real leader steps down then. The simulated one would tell the driver that writes still work.
    private void DeposeLeadersWithoutMajority()
    {
        var groups = State.Shards.Values.Where(shard => !shard.Retiring).Select(shard => workers[shard.Id]);
        foreach (var group in groups.Where(group => !group.HasQuorum(id => !workers.DeadWorkers.Contains(id))))
        {
            group.ElectLeader(isLive: _ => false);
        }
    }

    private void Run(long durationMs)
    {
        for (var elapsedMs = 0L; elapsedMs < durationMs; elapsedMs += StepMs)
        {
            workers.RunFor(StepMs);
            DeposeLeadersWithoutMajority();
            foreach (var command in OutagePlanner.Plan(State))
            {
                cluster.Apply(command).IsAccepted.Should().BeTrue();
            }
        }
    }
}
