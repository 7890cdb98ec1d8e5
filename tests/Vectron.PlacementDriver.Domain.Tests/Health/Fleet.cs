using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>A running cluster whose workers have zones, racks and disks of 100 GiB.</summary>
internal sealed class Fleet
{
    public const long Minute = 60_000;
    public const long DiskBytes = 100L << 30;

    /// <summary>
    /// Starts one worker for each space-separated location: "a" is a zone, and "a/1" is a zone and a rack.
    /// </summary>
    public Fleet(string places, int featureLevel = FeatureLevels.Newest)
    {
        Cluster = TestCluster.WithWorkers(0, MovingCluster.Settings, featureLevel);
        Workers = new HonestWorkers(Cluster);
        Add(places);
    }

    public TestCluster Cluster { get; }

    public HonestWorkers Workers { get; }

    public PlacementSnapshot State => Cluster.Current;

    public IEnumerable<Shard> Shards => State.Shards.Values;

    public Fleet Add(string places)
    {
        foreach (var place in places.Split(' ').Select(place => place.Split('/')))
        {
            var id = Cluster.Do(TestCluster.Registration((int)State.NextWorkerId) with
            {
                Location = new WorkerLocation(place.ElementAtOrDefault(1) ?? "", place[0], ""),
                Resources = new WorkerResources(4, 16L << 30, DiskBytes),
            }).Id;
            Workers.Beat(id);
        }

        return this;
    }

    public Fleet Create(string name = "docs")
    {
        Cluster.Create(name).IsAccepted.Should().BeTrue();
        Workers.Bootstrap();
        return this;
    }

    public void Run(int minutes) => Workers.Run(minutes * Minute);

    public void Stop(params ulong[] ids) => Workers.Dead.UnionWith(ids);

    public void Start(params ulong[] ids)
    {
        foreach (var id in ids)
        {
            Workers.Dead.Remove(id);
            Workers.Restart(id);
            Workers.Beat(id);
        }
    }

    /// <summary>Applies a command and returns its warnings.</summary>
    public string[] Change(Command command)
    {
        var before = State;
        Cluster.Do(command).IsAccepted.Should().BeTrue();
        return [.. ChangeWarnings.Of(command, before, State)];
    }

    public int CountZones(Shard shard) => shard.Replicas.Select(id => State.Workers[id].Location.Zone).Distinct().Count();

    public string Explain(ulong shardId) => string.Join('\n', Explainer.Explain(State, State.Shards[shardId]).Sentences);

    public string Progress() => string.Join('\n', MoveProgress.Of(State).Describe(State));
}
