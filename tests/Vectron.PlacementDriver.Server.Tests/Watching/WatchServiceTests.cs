using Grpc.Core;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

public sealed class WatchServiceTests : ServiceFixture
{
    [Fact]
    public async Task Watch_FromTheBeginning_SendsASnapshotThenEachChange()
    {
        await using var watch = StartWatch(new WatchRequest());
        var view = new WatcherView();
        await view.ApplyUntilAsync(watch, () => view.SnapshotCount == 1);

        AddWorker(1);
        Apply(new CreateCollection("docs", 4, Distance.Cosine));

        await view.ApplyUntilAsync(watch, () => view.Revision == Replication.Current.Revision);
        view.SnapshotCount.Should().Be(1);
        view.ChangeCount.Should().Be(3);
        view.Workers[1].State.Should().Be("ready");
        view.Collections.Keys.Should().Equal("docs");
        view.Shards.Values.Should().OnlyContain(shard => shard.Collection == "docs" && shard.PlacementReason.Length > 0);
    }

    [Fact]
    public async Task Watch_WhileNothingIsWritten_ReportsARunningClock()
    {
        AddWorker(1);
        Time.Advance(TimeSpan.FromSeconds(20));

        await using var watch = StartWatch(new WatchRequest());

        (await watch.ReadNextAsync()).ClockUnixMs.Should().Be(Time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task Watch_DrainAndUndrain_ReportsBothChanges()
    {
        AddWorker(1);
        AddWorker(2);
        await using var watch = StartWatch(new WatchRequest());
        var view = new WatcherView();

        Apply(new DrainWorker(1));
        await view.ApplyUntilAsync(watch, () => view.Workers.GetValueOrDefault(1ul)?.State == "draining");
        Apply(new UndrainWorker(1));
        await view.ApplyUntilAsync(watch, () => view.Workers[1].State == "ready");

        view.Workers[2].State.Should().Be("ready");
    }

    [Fact]
    public async Task Watch_FromARevision_SendsOnlyNewerChanges()
    {
        AddWorker(1);
        var (revision, clusterUid) = (Replication.Current.Revision, Replication.Current.Identity!.Uid);
        AddWorker(2);

        await using var watch = StartWatch(new WatchRequest { AfterRevision = revision, ClusterUid = clusterUid });

        var first = await watch.ReadNextAsync();
        first.Step.Should().Be(WatchStep.Changes);
        first.FromRevision.Should().Be(revision);
        first.State.Workers.Select(worker => worker.WorkerId).Should().Equal(2);
    }

    [Theory]
    [InlineData(1, "another")]
    [InlineData(1_000_000, "")]
    public async Task Watch_FromAnUnknownRevision_SendsASnapshot(long revision, string clusterUid)
    {
        AddWorker(1);

        await using var watch = StartWatch(new WatchRequest
        {
            AfterRevision = revision,
            ClusterUid = clusterUid.Length > 0 ? clusterUid : Replication.Current.Identity!.Uid,
        });

        // A Picture message carries a snapshot of the state.
        (await watch.ReadNextAsync()).Step.Should().Be(WatchStep.Picture);
    }

    [Fact]
    public async Task WatchRoutes_OmitsDataThatGatewaysDoNotNeed()
    {
        AddWorker(1);
        await using var watch = StartWatch(new WatchRequest { Kind = WatchKind.Routes });
        var view = new WatcherView();
        await view.ApplyUntilAsync(watch, () => view.SnapshotCount == 1);
        view.Workers[1].Should().Be(new WorkerView { WorkerId = 1, GrpcAddress = "w1:1", Serving = true });

        Apply(new RecordHeartbeat(1, WorkerLoad.None with { VectorCount = 8 }, [], [], [], []));
        Apply(new CreateCollection("docs", 4, Distance.Cosine));

        await view.ApplyUntilAsync(watch, () => view.ChangeCount == 1);
        view.Revision.Should().Be(Replication.Current.Revision, "the heartbeat produced no message");
        view.Shards.Values.Should().OnlyContain(shard => shard.PlacementReason.Length == 0);
    }

    [Fact]
    public async Task WatchRoutes_ReportsTheSameReplicaAsGetWorker()
    {
        for (ulong workerId = 1; workerId <= 3; workerId++)
        {
            AddWorker(workerId);
        }

        Apply(new CreateCollection("docs", 4, Distance.Cosine));
        await ReportLeadershipAsync(2);
        await using var watch = StartWatch(new WatchRequest { Kind = WatchKind.Routes });
        var view = new WatcherView();
        await AssertMatchesGetWorkerAsync(shouldRouteToLeader: true);

        // This changes only the worker's record, not the shards.
        Apply(new MarkHungReplicas([new HungReplicas(2, [.. Replication.Current.Shards.Keys])]));
        await AssertMatchesGetWorkerAsync(shouldRouteToLeader: false);

        Apply(new MarkHungReplicas([new HungReplicas(2, [])]));
        await AssertMatchesGetWorkerAsync(shouldRouteToLeader: true);

        async Task AssertMatchesGetWorkerAsync(bool shouldRouteToLeader)
        {
            await view.ApplyUntilAsync(
                watch, () => view.Shards.Count > 0 && view.Shards.Values.All(shard => shard.LeaderId == 2 == shouldRouteToLeader));
            var lookup = await Client.GetWorkerAsync(new Protocol.V1.GetWorkerRequest { Collection = "docs" });
            lookup.GrpcAddress.Should().Be(view.Workers[view.Shards[view.Shards.Keys.Min()].LeaderId].GrpcAddress);
        }
    }

    [Fact]
    public async Task Watch_DuringAMove_IncludesTheMoveInTheFullViewButNotInRoutes()
    {
        for (ulong workerId = 1; workerId <= 4; workerId++)
        {
            AddWorker(workerId);
        }

        Apply(new CreateCollection("docs", 4, Distance.Cosine));
        await using var watch = StartWatch(new WatchRequest());
        var (fullView, routesView) = (new WatcherView(), new WatcherView());
        await fullView.ApplyUntilAsync(watch, () => fullView.SnapshotCount == 1);
        fullView.Shards.Values.Should().OnlyContain(shard => shard.Move == null);

        await ReportLeadershipAsync(2);
        Apply(new DrainWorker(1));
        MovePlan.CreateForNextMoves(Replication.Current).Moves.Should().NotBeEmpty();
        Apply(new StartMoves(MovePlan.CreateForNextMoves(Replication.Current).Moves));

        await fullView.ApplyUntilAsync(watch, () => fullView.Shards.Values.Any(shard => shard.Move != null));
        var movingShards = fullView.Shards.Values.Where(shard => shard.Move != null).ToList();
        movingShards.Should().NotBeEmpty();
        movingShards.Select(shard => shard.Move).Should().OnlyContain(move =>
            move.Kind == "drain" && move.Phase == "starting" && move.SourceWorkerId == 1 && move.TargetWorkerId != 0 && move.Reason != "");
        await using var routesWatch = StartWatch(new WatchRequest { Kind = WatchKind.Routes });
        await routesView.ApplyUntilAsync(routesWatch, () => routesView.SnapshotCount == 1);
        routesView.Shards.Values.Should().OnlyContain(shard => shard.Move == null);
    }

    [Fact]
    public async Task WatchAssignments_WhenAssignmentsChange_SendsTheNewList()
    {
        AddWorker(1);
        await using var watch = StartWatch(new WatchRequest { Kind = WatchKind.Assignments, WorkerId = 1 });
        var first = await watch.ReadNextAsync();

        Apply(new CreateCollection("docs", 4, Distance.Cosine));
        var second = await watch.ReadNextAsync();

        first.State.Assignments.List.Should().Be("[]");
        second.Step.Should().Be(WatchStep.Changes);
        second.State.Assignments.AssignmentsEpoch.Should().Be(Replication.Current.AssignmentsEpoch);
        var heartbeat = await Client.HeartbeatAsync(new Protocol.V1.HeartbeatRequest { WorkerId = "1" });
        second.State.Assignments.List.Should().Be(heartbeat.Message);
    }

    [Fact]
    public async Task WatchAssignments_UnknownWorker_FailsWithNotFound()
    {
        await using var watch = StartWatch(new WatchRequest { Kind = WatchKind.Assignments, WorkerId = 9 });

        (await FluentActions.Awaiting(watch.ReadNextAsync).Should().ThrowAsync<RpcException>())
            .Which.StatusCode.Should().Be(StatusCode.NotFound);
    }

    [Fact]
    public async Task Watch_WithoutChanges_SendsAProgressMessage()
    {
        await using var watch = StartWatch(new WatchRequest { ProgressIntervalMs = 500 });
        (await watch.ReadNextAsync()).Step.Should().Be(WatchStep.Picture);

        // The stream starts its timer only after it has sent the snapshot, so keep advancing the clock.
        var next = watch.ReadNextAsync();
        while (!next.IsCompleted)
        {
            Time.Advance(TimeSpan.FromMilliseconds(500));
            await Task.WhenAny(next, Task.Delay(20));
        }

        var progress = await next;
        progress.Step.Should().Be(WatchStep.Progress);
        progress.Revision.Should().Be(Replication.Current.Revision);
    }

    [Theory]
    [InlineData(WatchKind.Routes, "", 1UL, 0, "worker_id 1 must be 0: routes are not filtered by worker")]
    [InlineData(WatchKind.Assignments, "", 0UL, 0, "assignments are watched for one worker: worker_id must be at least 1, and collection must be empty")]
    [InlineData(WatchKind.Everything, "", 0UL, 99, "progress_interval_ms 99 must be 0 or from 100 to 60000")]
    public async Task Watch_InvalidRequest_IsRefused(WatchKind kind, string collection, ulong workerId, int intervalMs, string expectedError)
    {
        await using var watch = StartWatch(new WatchRequest
        {
            Kind = kind,
            Collection = collection,
            WorkerId = workerId,
            ProgressIntervalMs = intervalMs,
        });

        (await FluentActions.Awaiting(watch.ReadNextAsync).Should().ThrowAsync<RpcException>())
            .Which.Status.Should().Be(new Status(StatusCode.InvalidArgument, expectedError));
    }

    [Fact]
    public async Task Watch_WhenTheNodeStops_EndsWithoutDelayingTheShutdown()
    {
        await using var watch = StartWatch(new WatchRequest());
        (await watch.ReadNextAsync()).Step.Should().Be(WatchStep.Picture);

        var stopTask = Server.StopAsync();

        (await FluentActions.Awaiting(watch.ReadNextAsync).Should().ThrowAsync<RpcException>())
            .Which.Status.Should().Be(new Status(StatusCode.Unavailable, "this node is stopping: call another node"));
        await stopTask;
    }

    private WatchStream StartWatch(WatchRequest request) => new(Server.Grpc, request);

    private void AddWorker(ulong workerId)
    {
        Apply(new RegisterWorker(
            $"w{workerId}:1", $"w{workerId}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
        Apply(new RecordHeartbeat(workerId, WorkerLoad.None, [], [], [], []));
    }

    private void Apply(Command command) => Replication.Apply(command).IsAccepted.Should().BeTrue();
}
