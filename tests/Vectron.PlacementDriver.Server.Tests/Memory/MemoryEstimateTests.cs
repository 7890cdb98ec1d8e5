using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>Holds the estimate to the sizes that real nodes must serve, and to those at which they ran out.</summary>
public sealed class MemoryEstimateTests
{
    private const long Mebibyte = 1 << 20;

    [Theory]
    [InlineData(40, 8, 16)]
    [InlineData(100, 36, 64)]
    [InlineData(1_000, 36, 64)]
    [Trait("Category", "Long")]
    public void AHundredThousandShards_FitIntoOneGibibyte(int workers, int nameLength, int addressLength)
    {
        var bytes = Extrapolate(CreateCluster(workers, factor: 3, addressLength), collections: 6_250, nameLength);

        bytes.Should().BeLessThan(768 * Mebibyte);
    }

    [Theory]
    [InlineData(3, 3, 16, 606, 96)]
    [InlineData(21, 7, 80, 200, 64)]
    public void LongLists_AreRefusedBeforeTheyFillTheHeap(
        int workers, int factor, int addressLength, int collections, int heapMebibytes)
    {
        var bytes = Extrapolate(CreateCluster(workers, factor, addressLength), collections, nameLength: 8);

        bytes.Should().BeGreaterThan(heapMebibytes * Mebibyte);
    }

    [Fact]
    public void SearchOnlyWorkers_EachAddAListOfAllShards()
    {
        var cluster = CreateCluster(workers: 6, factor: 3, addressLength: 12);
        Extrapolate(cluster, collections: 150, nameLength: 10).Should().BeLessThan(48 * Mebibyte);

        AddSearchOnlyWorkers(cluster, 30);

        Extrapolate(cluster, collections: 150, nameLength: 10).Should().BeGreaterThan(96 * Mebibyte);
    }

    [Theory]
    [InlineData(3, 3, 0)]
    [InlineData(14, 7, 0)]
    [InlineData(6, 3, 5)]
    public void Growth_IsWhatTheCreationThenAdds(int workers, int factor, int searchOnlyWorkers)
    {
        var cluster = CreateCluster(workers, factor, addressLength: 40);
        AddSearchOnlyWorkers(cluster, searchOnlyWorkers);
        var creation = new CreateCollection("docs", 4, Distance.Cosine);
        var expected = MemoryEstimate.Of(cluster.Current) + MemoryEstimate.OfGrowth(creation, cluster.Current);

        cluster.Apply(creation).IsAccepted.Should().BeTrue();

        MemoryEstimate.Of(cluster.Current).Should().Be(expected);
    }

    [Fact]
    public void Split_CountsFromItsRequest_AndOnlyOnce()
    {
        var cluster = CreateCluster(workers: 3, factor: 3, addressLength: 40);
        cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
        var (state, split) = (cluster.Current, new SplitCollection("docs", 4_096, SkipsBackup: true));
        var ids = state.Collections["docs"].Routes.ShardIds;
        var requested = state.Collections["docs"] with { Split = new(4_096, 4_096 / ids.Length, ids, true) };
        var after = state with { Collections = state.Collections.SetItem("docs", requested) };

        MemoryEstimate.OfGrowth(split, state).Should().BeGreaterThan(10 << 20)
            .And.Be(MemoryEstimate.Of(after) - MemoryEstimate.Of(state));
        MemoryEstimate.OfGrowth(split, after).Should().Be(0);
    }

    private static void AddSearchOnlyWorkers(InMemoryReplicationHost cluster, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var registration = new RegisterWorker(
                $"search-{i}:1", $"search-{i}:2", [WorkerCapability.SearchOnly], new(0, 0, 0), new("", "", ""), "");
            cluster.Apply(registration).IsAccepted.Should().BeTrue();
        }
    }

    private static long Extrapolate(InMemoryReplicationHost cluster, int collections, int nameLength)
    {
        var creation = new CreateCollection(new string('c', nameLength), 4, Distance.Cosine);
        return MemoryEstimate.Of(cluster.Current) + (collections * MemoryEstimate.OfGrowth(creation, cluster.Current));
    }

    private static InMemoryReplicationHost CreateCluster(int workers, int factor, int addressLength)
    {
        var cluster = new InMemoryReplicationHost(new FakeTimeProvider());
        cluster.Apply(new UpdateSettings([new("replication_factor", factor)])).IsAccepted.Should().BeTrue();
        for (var id = 1; id <= workers; id++)
        {
            var host = $"{id}".PadLeft(addressLength - 2, 'w');
            cluster.Apply(new RegisterWorker($"{host}:1", $"{host}:2", [], new(0, 0, 0), new("", "", ""), ""));
            cluster.Apply(new RecordHeartbeat((ulong)id, WorkerLoad.None, [], [], [], [])).IsAccepted.Should().BeTrue();
        }

        return cluster;
    }
}
