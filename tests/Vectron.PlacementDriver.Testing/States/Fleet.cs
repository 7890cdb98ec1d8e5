using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>A running cluster of simulated workers. Each worker has a zone, an optional rack and a 100 GiB disk.</summary>
internal sealed class Fleet
{
    public const long MinuteMs = 60_000;
    public const long DiskBytes = 100L << 30;

    /// <summary>
    /// Starts one worker for each space-separated location: "a" is a zone, and "a/1" is a zone and a rack. A
    /// worker has a host to itself, unless its location ends with one, as in "a@x".
    /// </summary>
    public Fleet(string locations, int featureLevel = FeatureLevels.Newest, FleetKind kind = FleetKind.Trusted)
    {
        Cluster = TestCluster.WithWorkers(0, MoveTestCluster.Settings, featureLevel);
        Workers = new SimulatedWorkers(Cluster);
        if (kind != FleetKind.Trusted)
        {
            ChangeKind(kind);
        }

        AddWorkers(locations);
    }

    public TestCluster Cluster { get; }

    public SimulatedWorkers Workers { get; }

    public PlacementSnapshot State => Cluster.Current;

    public IEnumerable<Shard> Shards => State.Shards.Values;

    public Fleet AddWorkers(string locations)
    {
        foreach (var parts in locations.Split(' ').Select(location => location.Split('@')))
        {
            var location = parts[0].Split('/');
            var registration = TestCluster.Registration((int)State.NextWorkerId, "", Workers.Capabilities);
            if (parts is [_, var host])
            {
                registration = registration with { RaftAddress = $"{host}:{9191 + State.NextWorkerId}" };
            }

            var id = Cluster.Apply(Workers.AreBasic ? registration : registration with
            {
                Location = new WorkerLocation(location.ElementAtOrDefault(1) ?? "", location[0], ""),
                Resources = new WorkerResources(4, 16L << 30, DiskBytes),
            }).Id;
            Workers.SendHeartbeat(id);
        }

        return this;
    }

    /// <summary>Restarts the running workers in turn as another kind.</summary>
    public Fleet ChangeKind(FleetKind kind)
    {
        Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", kind == FleetKind.Trusted ? 1 : 0)]));
        Workers.AreBasic = kind == FleetKind.Basic;
        Workers.Capabilities = kind == FleetKind.FullSnapshots ? [WorkerCapability.FullSnapshots] : [];
        foreach (var id in State.Workers.Keys.Except(Workers.DeadWorkers))
        {
            StartWorkers(id);
            RunMinutes(1);
        }

        return this;
    }

    public Fleet CreateCollection(string name = "docs")
    {
        Cluster.CreateCollection(name).IsAccepted.Should().BeTrue();
        Workers.Bootstrap();
        return this;
    }

    public void RunMinutes(int minutes) => Workers.RunFor(minutes * MinuteMs);

    public void StopWorkers(params ulong[] ids) => Workers.DeadWorkers.UnionWith(ids);

    public void StartWorkers(params ulong[] ids)
    {
        foreach (var id in ids)
        {
            Workers.DeadWorkers.Remove(id);
            Workers.Restart(id);
            Workers.SendHeartbeat(id);
        }
    }

    /// <summary>Applies a command and returns its warnings.</summary>
    public string[] ApplyAndGetWarnings(Command command)
    {
        var before = State;
        Cluster.Apply(command).IsAccepted.Should().BeTrue();
        return [.. ChangeWarnings.Of(command, before, State)];
    }

    public int CountZones(Shard shard) => shard.Replicas.Select(id => State.Workers[id].Location.Zone).Distinct().Count();

    public string ExplainShard(ulong shardId) => string.Join('\n', ShardExplainer.Explain(State, State.Shards[shardId]).Sentences);

    public string DescribeMoveProgress() => string.Join('\n', MoveProgress.Of(State).Describe(State));
}
