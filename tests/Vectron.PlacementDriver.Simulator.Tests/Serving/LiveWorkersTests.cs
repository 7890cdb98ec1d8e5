using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.CommandLine;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Simulator.Tests.Serving.LiveWorkersFixture;

namespace Vectron.PlacementDriver.Simulator.Tests.Serving;

/// <summary>
/// Tests that the simulated workers handle gRPC calls as real workers do. They must return the same errors and lose
/// data in the same situations.
/// </summary>
public sealed class LiveWorkersTests
{
    // Enough vectors that each of the 16 shards compacts its log.
    private const int WritesToForceCompaction = 4000;

    [Fact]
    [Trait("Category", "Long")]
    public async Task GetVector_IsFoundOnAllReplicasAfterWriteAndOnNoneAfterDelete()
    {
        await using var fixture = await StartAsync();
        var id = fixture.Collection.Write(1)[0];

        var copies = await Task.WhenAll(fixture.Workers.All.Select(worker => fixture.GetVectorAsync(worker, id)));
        fixture.Collection.Delete(id);

        copies.Distinct().Should().ContainSingle().Which.Should().Match<Protocol.Worker.V1.Vector>(vector => vector.Id == id && vector.Vector_.Count == 4);
        foreach (var worker in fixture.Workers.All)
        {
            (await GetStatusCodeAsync(fixture.GetVectorAsync(worker, id))).Should().Be(StatusCode.NotFound);
        }
    }

    [Fact]
    public async Task Calls_WrongEpochOrShardOrQuery_AreRefused()
    {
        await using var fixture = await StartAsync();
        var (worker, id) = (fixture.Workers[0], fixture.Collection.Write(1)[0]);

        (await GetStatusCodeAsync(fixture.GetVectorAsync(worker, id, epoch: 0))).Should().Be(StatusCode.FailedPrecondition);
        (await GetStatusCodeAsync(fixture.GetVectorAsync(worker, id, epoch: 2))).Should().Be(StatusCode.FailedPrecondition);
        (await GetStatusCodeAsync(fixture.SearchAsync(worker, new ShardStatus { ShardId = 1, ShardEpoch = 2 }))).Should().Be(StatusCode.FailedPrecondition);
        (await GetStatusCodeAsync(fixture.SearchAsync(worker, new ShardStatus { ShardId = 99, ShardEpoch = 1 }))).Should().Be(StatusCode.FailedPrecondition);
        (await GetStatusCodeAsync(fixture.SearchAsync(worker, fixture.Shards[0], query: []))).Should().Be(StatusCode.InvalidArgument);
    }

    [Fact]
    public async Task Calls_WithoutAMajority_OnlyNonLinearizableSearchesAreServed()
    {
        await using var fixture = await StartAsync();
        var id = fixture.Collection.Write(1)[0];

        await fixture.Workers[1].StopAsync();
        await fixture.Workers[2].StopAsync();

        (await fixture.SearchAsync(fixture.Workers[0], fixture.GetShard(id))).Should().Equal(id);
        (await GetStatusCodeAsync(fixture.SearchAsync(fixture.Workers[0], fixture.GetShard(id), linearizable: true))).Should().Be(StatusCode.Unknown);
        (await GetStatusCodeAsync(fixture.GetVectorAsync(fixture.Workers[0], id))).Should().Be(StatusCode.Unavailable);
        (await GetStatusCodeAsync(fixture.SearchAsync(fixture.Workers[1], fixture.GetShard(id)))).Should().Be(StatusCode.Unavailable);
        fixture.Collection.Invoking(docs => docs.Write(1)).Should().Throw<InvalidOperationException>();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Search_LargeShard_ReturnsAHundredIdsAndSometimesMissesTheBestMatch()
    {
        await using var fixture = await StartAsync();
        var shard = fixture.Shards[0];
        var ids = fixture.Collection.Write(WritesToForceCompaction).Where(id => fixture.GetShard(id).Equals(shard)).ToArray();

        var topResultCount = 0;
        foreach (var id in ids)
        {
            var found = await fixture.SearchAsync(fixture.Workers[0], shard, (await fixture.GetVectorAsync(fixture.Workers[0], id)).Vector_);
            found.Should().HaveCount(100).And.BeSubsetOf(ids);
            topResultCount += found[0] == id ? 1 : 0;
        }

        topResultCount.Should().BeInRange(ids.Length * 9 / 10, ids.Length - 1);
    }

    [Fact]
    public async Task Search_Repeated_ComesFromTheCacheUnlessLinearizable()
    {
        await using var fixture = await StartAsync();
        var (worker, id) = (fixture.Workers[0], fixture.Collection.Write(1)[0]);
        await fixture.SearchAsync(worker, fixture.GetShard(id));

        fixture.Collection.Delete(id);

        (await fixture.SearchAsync(worker, fixture.GetShard(id))).Should().Equal(id);
        (await fixture.SearchAsync(worker, fixture.GetShard(id), linearizable: true)).Should().BeEmpty();
        fixture.Time.Advance(TimeSpan.FromSeconds(1));
        (await fixture.SearchAsync(worker, fixture.GetShard(id))).Should().BeEmpty();
    }

    [Fact]
    public async Task SearchOnlyWorker_HasOnlyVectorsWrittenAfterItJoined_AndRefusesLinearizableCalls()
    {
        await using var fixture = await StartAsync();
        fixture.Collection.Write(100);

        var searchOnlyWorker = await fixture.Workers.AddSearchOnlyAsync();
        var id = fixture.Collection.Write(1)[0];

        searchOnlyWorker.GetVectorIds("docs").Should().Equal(id);
        (await fixture.SearchAsync(searchOnlyWorker, fixture.GetShard(id))).Should().Equal(id);
        (await GetStatusCodeAsync(fixture.SearchAsync(searchOnlyWorker, fixture.GetShard(id), linearizable: true))).Should().Be(StatusCode.FailedPrecondition);
        (await GetStatusCodeAsync(fixture.GetVectorAsync(searchOnlyWorker, id))).Should().Be(StatusCode.FailedPrecondition);
    }

    [Theory]
    [InlineData(WorkerKind.Today, 100)] // The current Vectron worker, whose snapshots contain no vectors.
    [InlineData(WorkerKind.FullSnapshots, WritesToForceCompaction)]
    [InlineData(WorkerKind.Specification, WritesToForceCompaction)]
    [Trait("Category", "Long")]
    public async Task Start_MissedWritesAreInTheLogOrASnapshot_CatchesUpFully(WorkerKind kind, int missedWriteCount)
    {
        await using var fixture = await StartAsync(kind);

        await fixture.Workers[2].StopAsync();
        fixture.Collection.Write(missedWriteCount);
        await fixture.Workers[2].StartAsync();

        fixture.Workers[2].GetVectorIds("docs").Order().Should().Equal(fixture.Collection.VectorIds.Order());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_AfterLogCompaction_WorkerStaysStale()
    {
        await using var fixture = await StartAsync();
        var staleWorker = fixture.Workers[2];
        var deletedId = fixture.Collection.Write(10)[0];

        await staleWorker.StopAsync();
        fixture.Collection.Delete(deletedId);
        var missedId = fixture.Collection.Write(WritesToForceCompaction)[0];
        await staleWorker.StartAsync();

        (await GetStatusCodeAsync(fixture.GetVectorAsync(staleWorker, missedId))).Should().Be(StatusCode.NotFound);
        (await fixture.GetVectorAsync(staleWorker, deletedId)).Id.Should().Be(deletedId);
    }

    [Theory]
    [InlineData("inserts", 1)]
    [InlineData("deletes", 2)]
    public async Task Inflict_SilentDamage_OnlyTheChosenWorkersKeepTheEarlierVectors(string kind, int workerCount)
    {
        await using var fixture = await StartAsync();
        var earlierIds = fixture.Collection.Write(50);

        var damaged = SilentDamage.Inflict(fixture.Workers.All, fixture.Collection, kind, writeCount: 5, workerCount);

        damaged.Should().HaveCount(workerCount);
        fixture.Collection.VectorIds.Should().NotHaveCount(earlierIds.Length);
        foreach (var worker in fixture.Workers.All)
        {
            var expectedIds = damaged.Contains(worker) ? earlierIds : fixture.Collection.VectorIds;
            worker.GetVectorIds("docs").Order().Should().Equal(expectedIds.Order());
        }
    }

    [Fact]
    public async Task StartLoad_WritesAndDeletesVectorsUntilDisposed()
    {
        await using var fixture = await StartAsync();

        var load = fixture.Collection.StartLoad();
        await Eventually.TrueAsync(() => load.CompletedRounds >= 10);
        await load.DisposeAsync();

        fixture.Workers[0].GetVectorIds("docs").Order().Should().HaveCount(load.CompletedRounds).And.Equal(fixture.Collection.VectorIds.Order());
    }

    [Fact]
    public async Task Serve_WithOutage_LeavesOneWorkerIncompleteAndRefusesASecondRun()
    {
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        using var output = new StringWriter();
        var serveCommand = new RootCommand { new ServeCommand().Build() }.Parse($"serve --outage --duration 1ms --address {server.Grpc.Authority}");

        (await serveCommand.InvokeAsync(new InvocationConfiguration { Output = output })).Should().Be(SimulatorExitCode.Passed);

        output.ToString().Should().MatchRegex(@"worker 2 at 127\.0\.0\.1:\d+ holds 8000 vectors\s+worker 3 at \S+ holds [45]\d{3} vectors");
        (await serveCommand.InvokeAsync()).Should().Be(SimulatorExitCode.UsageError);
    }
}
