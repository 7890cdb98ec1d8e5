using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.CommandLine;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Simulator.Tests.Serving.LiveScene;

namespace Vectron.PlacementDriver.Simulator.Tests.Serving;

/// <summary>The simulated workers answer gRPC calls like the real ones, including their errors and data loss.</summary>
public sealed class LiveWorkersTests
{
    // Enough vectors that each of the 16 shards compacts its log.
    private const int CompactingWrites = 4000;

    [Fact]
    public async Task GetVector_AfterWriteAndDelete_IsFoundOnAllReplicasAndThenOnNone()
    {
        await using var scene = await StartAsync();
        var id = scene.Docs.Write(1)[0];

        var copies = await Task.WhenAll(scene.Workers.All.Select(worker => scene.GetAsync(worker, id)));
        scene.Docs.Delete(id);

        copies.Distinct().Should().ContainSingle().Which.Should().Match<Protocol.Worker.V1.Vector>(vector => vector.Id == id && vector.Vector_.Count == 4);
        foreach (var worker in scene.Workers.All)
        {
            (await StatusOf(scene.GetAsync(worker, id))).Should().Be(StatusCode.NotFound);
        }
    }

    [Fact]
    public async Task Calls_WrongEpochOrShardOrQuery_AreRefused()
    {
        await using var scene = await StartAsync();
        var (worker, id) = (scene.Workers[0], scene.Docs.Write(1)[0]);

        (await StatusOf(scene.GetAsync(worker, id, epoch: 0))).Should().Be(StatusCode.FailedPrecondition);
        (await StatusOf(scene.GetAsync(worker, id, epoch: 2))).Should().Be(StatusCode.FailedPrecondition);
        (await StatusOf(scene.SearchAsync(worker, new ShardStatus { ShardId = 1, ShardEpoch = 2 }))).Should().Be(StatusCode.FailedPrecondition);
        (await StatusOf(scene.SearchAsync(worker, new ShardStatus { ShardId = 99, ShardEpoch = 1 }))).Should().Be(StatusCode.FailedPrecondition);
        (await StatusOf(scene.SearchAsync(worker, scene.Shards[0], query: []))).Should().Be(StatusCode.InvalidArgument);
    }

    [Fact]
    public async Task Calls_WithoutAMajority_OnlyPlainSearchesAreServed()
    {
        await using var scene = await StartAsync();
        var id = scene.Docs.Write(1)[0];

        await scene.Workers[1].StopAsync();
        await scene.Workers[2].StopAsync();

        (await scene.SearchAsync(scene.Workers[0], scene.ShardOf(id))).Should().Equal(id);
        (await StatusOf(scene.SearchAsync(scene.Workers[0], scene.ShardOf(id), linearizable: true))).Should().Be(StatusCode.Unknown);
        (await StatusOf(scene.GetAsync(scene.Workers[0], id))).Should().Be(StatusCode.Unavailable);
        (await StatusOf(scene.SearchAsync(scene.Workers[1], scene.ShardOf(id)))).Should().Be(StatusCode.Unavailable);
        scene.Docs.Invoking(docs => docs.Write(1)).Should().Throw<InvalidOperationException>();
    }

    [Fact]
    public async Task Search_LargeShard_ReturnsAHundredIdsAndMissesAFew()
    {
        await using var scene = await StartAsync();
        var shard = scene.Shards[0];
        var ids = scene.Docs.Write(CompactingWrites).Where(id => scene.ShardOf(id).Equals(shard)).ToArray();

        var foundFirst = 0;
        foreach (var id in ids)
        {
            var found = await scene.SearchAsync(scene.Workers[0], shard, (await scene.GetAsync(scene.Workers[0], id)).Vector_);
            found.Should().HaveCount(100).And.BeSubsetOf(ids);
            foundFirst += found[0] == id ? 1 : 0;
        }

        foundFirst.Should().BeInRange(ids.Length * 9 / 10, ids.Length - 1);
    }

    [Fact]
    public async Task Search_Repeated_ComesFromTheCacheUnlessLinearizable()
    {
        await using var scene = await StartAsync();
        var (worker, id) = (scene.Workers[0], scene.Docs.Write(1)[0]);
        await scene.SearchAsync(worker, scene.ShardOf(id));

        scene.Docs.Delete(id);

        (await scene.SearchAsync(worker, scene.ShardOf(id))).Should().Equal(id);
        (await scene.SearchAsync(worker, scene.ShardOf(id), linearizable: true)).Should().BeEmpty();
        scene.Time.Advance(TimeSpan.FromSeconds(1));
        (await scene.SearchAsync(worker, scene.ShardOf(id))).Should().BeEmpty();
    }

    [Fact]
    public async Task SearchOnly_JoinsLate_HasOnlyLaterVectorsAndRefusesLinearizableCalls()
    {
        await using var scene = await StartAsync();
        scene.Docs.Write(100);

        var searcher = await scene.Workers.AddSearchOnlyAsync();
        var id = scene.Docs.Write(1)[0];

        searcher.IdsOf("docs").Should().Equal(id);
        (await scene.SearchAsync(searcher, scene.ShardOf(id))).Should().Equal(id);
        (await StatusOf(scene.SearchAsync(searcher, scene.ShardOf(id), linearizable: true))).Should().Be(StatusCode.FailedPrecondition);
        (await StatusOf(scene.GetAsync(searcher, id))).Should().Be(StatusCode.FailedPrecondition);
    }

    [Theory]
    [InlineData(WorkerKind.Today, 100)]
    [InlineData(WorkerKind.FullSnapshots, CompactingWrites)]
    [InlineData(WorkerKind.Specification, CompactingWrites)]
    public async Task Start_MissedWritesAreInTheLogOrASnapshot_CatchesUpFully(WorkerKind kind, int missed)
    {
        await using var scene = await StartAsync(kind);

        await scene.Workers[2].StopAsync();
        scene.Docs.Write(missed);
        await scene.Workers[2].StartAsync();

        scene.Workers[2].IdsOf("docs").Order().Should().Equal(scene.Docs.Ids.Order());
    }

    [Fact]
    public async Task Start_AfterTheLogWasCompacted_MissesWritesAndDeletionsUntilItIsRefilled()
    {
        await using var scene = await StartAsync();
        var (donor, staleWorker) = (scene.Workers[0], scene.Workers[2]);
        var deleted = scene.Docs.Write(10)[0];

        await staleWorker.StopAsync();
        scene.Docs.Delete(deleted);
        var missed = scene.Docs.Write(CompactingWrites)[0];
        await staleWorker.StartAsync();

        (await StatusOf(scene.GetAsync(staleWorker, missed))).Should().Be(StatusCode.NotFound);
        (await scene.GetAsync(staleWorker, deleted)).Id.Should().Be(deleted);
        staleWorker.Invoking(worker => worker.RefillFrom(donor)).Should().Throw<InvalidOperationException>();

        await staleWorker.StopAsync();
        await donor.StopAsync();
        staleWorker.RefillFrom(donor);
        await staleWorker.StartAsync();
        await donor.StartAsync();
        scene.Docs.Write(10);

        scene.Workers.All.Should().AllSatisfy(worker => worker.IdsOf("docs").Order().Should().Equal(scene.Docs.Ids.Order()));
    }

    [Fact]
    public async Task RefillFrom_IncompleteDonor_LacksTheSameVectorsAsTheDonor()
    {
        await using var scene = await StartAsync(workers: 4);
        var (donor, target) = (scene.Workers[0], scene.Workers[1]);
        scene.Docs.Write(500);
        var shared = donor.IdsOf("docs").Intersect(target.IdsOf("docs")).ToArray();
        target.IdsOf("docs").Length.Should().BeGreaterThan(shared.Length);

        await target.StopAsync();
        await donor.StopAsync();
        donor.Lose(shared[0]);
        target.RefillFrom(donor);
        await target.StartAsync();
        await donor.StartAsync();

        target.IdsOf("docs").Order().Should().Equal(shared.Skip(1).Order());
    }

    [Fact]
    public async Task StartLoad_UntilDisposed_WritesAndDeletes()
    {
        await using var scene = await StartAsync();

        var load = scene.Docs.StartLoad();
        await Eventually.TrueAsync(() => load.Rounds >= 10);
        await load.DisposeAsync();

        scene.Workers[0].IdsOf("docs").Order().Should().HaveCount(load.Rounds).And.Equal(scene.Docs.Ids.Order());
    }

    [Fact]
    public async Task Serve_WithOutage_LeavesOneWorkerIncompleteAndRefusesASecondRun()
    {
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        using var output = new StringWriter();
        var serve = new RootCommand { new ServeCommand().Build() }.Parse($"serve --outage --duration 1ms --address {server.Grpc.Authority}");

        (await serve.InvokeAsync(new InvocationConfiguration { Output = output })).Should().Be(SimulatorExitCode.Passed);

        output.ToString().Should().MatchRegex(@"worker 2 at 127\.0\.0\.1:\d+ holds 8000 vectors\s+worker 3 at \S+ holds [45]\d{3} vectors");
        (await serve.InvokeAsync()).Should().Be(SimulatorExitCode.WrongUsage);
    }
}
