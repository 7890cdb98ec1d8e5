using CsCheck;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>Applying the reported changes to one state gives exactly the next state.</summary>
public sealed class StateChangesTests
{
    [Fact]
    public void LastChanges_AppliedToThePreviousState_ProduceTheCurrentState() => Steps.Any.Array[1, 80].Array[1, 6].Seeded().Sample(entries =>
    {
        var machine = new PlacementStateMachine();
        var copy = PlacementSnapshot.Empty;
        var index = 0L;
        foreach (var entry in entries)
        {
            var commands = entry.Select(step => new Proposal(Guid.Empty, step(machine.Current)));
            var previousRevision = machine.Current.Revision;
            machine.Apply(new CommandBatch(1_000 * index, [.. commands]), ++index);
            var changes = machine.LastChanges!;

            changes.FromRevision.Should().Be(previousRevision);
            changes.Revision.Should().Be(machine.Current.Revision);
            copy = ApplyChanges(copy, changes);
            copy.Workers.Values.Select(WithoutHeartbeatData).Should().Equal(machine.Current.Workers.Values.Select(WithoutHeartbeatData));
            copy.Shards.Should().Equal(machine.Current.Shards);
            copy.Collections.Should().Equal(machine.Current.Collections);
            copy.Peers.Should().Equal(machine.Current.Peers);
            copy.Settings.Should().Be(machine.Current.Settings);
        }
    });

    [Fact]
    public void Between_AnyTwoStates_TurnsOneIntoTheOther() => Gen.Select(Steps.Any.Array[1, 40], Steps.Any.Array[1, 40]).Seeded().Sample((first, second) =>
    {
        var cluster = new TestCluster();
        Array.ForEach(first, step => cluster.Apply(step(cluster.Current)));
        var earlier = cluster.Current;
        Array.ForEach(second, step => cluster.Apply(step(cluster.Current)));

        foreach (var (before, after) in new[] { (earlier, cluster.Current), (cluster.Current, earlier), (PlacementSnapshot.Empty, earlier) })
        {
            var copy = ApplyChanges(before, StateChanges.Between(before, after));
            copy.Workers.Should().Equal(after.Workers);
            copy.Shards.Should().Equal(after.Shards);
            copy.Collections.Should().Equal(after.Collections);
            copy.Peers.Should().Equal(after.Peers);
            StateChanges.Between(copy, after).Count.Should().Be(0, "the states share all values");
        }
    });

    [Fact]
    public void LastChanges_AfterAHeartbeatThatChangesOnlyTheLoad_AreEmpty()
    {
        var cluster = new TestCluster();
        var id = cluster.Apply(new RegisterWorker("a:1", "a:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "")).Id;
        cluster.Apply(new RecordHeartbeat(id, WorkerLoad.None, [], [], [], []));

        cluster.Apply(new RecordHeartbeat(id, WorkerLoad.None with { VectorCount = 7 }, [], [], [], []));

        cluster.Machine.LastChanges!.Count.Should().Be(0);
        cluster.Machine.LastChanges.Revision.Should().Be(cluster.Machine.LastChanges.FromRevision + 1);
    }

    [Fact]
    public void LastChanges_AfterARestore_AreNull()
    {
        var machine = new PlacementStateMachine();

        machine.Restore(PlacementSnapshot.Empty);

        machine.LastChanges.Should().BeNull();
    }

    private static Worker WithoutHeartbeatData(Worker worker) => worker with { LastHeartbeatUnixMs = 0, Load = WorkerLoad.None };

    private static PlacementSnapshot ApplyChanges(PlacementSnapshot copy, StateChanges changes) => copy with
    {
        Workers = ApplyChanges(copy.Workers, changes.Workers, worker => worker.Id),
        Shards = ApplyChanges(copy.Shards, changes.Shards, shard => shard.Id),
        Collections = ApplyChanges(copy.Collections, changes.Collections, collection => collection.Name),
        Peers = ApplyChanges(copy.Peers, changes.Peers, peer => peer.NodeId),
        Settings = changes.Settings?.After ?? copy.Settings,
    };

    private static IdDictionary<T> ApplyChanges<T>(IdDictionary<T> entities, IEnumerable<EntityChange<T>> changes, Func<T, ulong> getKey)
        where T : class =>
        changes.Aggregate(entities, (result, change) =>
            change.After is { } updated ? result.SetItem(getKey(updated), updated) : result.Remove(getKey(change.Before!)));

    private static System.Collections.Immutable.ImmutableSortedDictionary<TKey, T> ApplyChanges<TKey, T>(
        System.Collections.Immutable.ImmutableSortedDictionary<TKey, T> entities,
        IEnumerable<EntityChange<T>> changes,
        Func<T, TKey> getKey)
        where TKey : notnull
        where T : class =>
        changes.Aggregate(entities, (result, change) =>
            change.After is { } updated ? result.SetItem(getKey(updated), updated) : result.Remove(getKey(change.Before!)));
}
