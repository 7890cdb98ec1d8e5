using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>The calls of the operations service, over gRPC.</summary>
public sealed class OperationsCallsTests : ServiceFixture
{
    [Fact]
    public async Task ExplainShard_NamesMembersAndWhyAWorkerIsNotEligible()
    {
        await PrepareAsync(4);
        var nonMemberId = new ulong[] { 1, 2, 3, 4 }.First(id => !Replication.Current.Shards[1].Replicas.Contains(id));
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "e:1", RaftAddress = "e:2" });

        var plain = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = 1 });
        var onNonMember = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, WorkerId = $"{nonMemberId}" });
        var onJoiningWorker = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, WorkerId = "5" });

        plain.Sentences[0].Should().StartWith("Shard 1 of collection 'docs' is at epoch 1 on workers ");
        plain.Decisions.Should().BeEmpty();
        onNonMember.Decisions.Should().NotBeEmpty();
        onJoiningWorker.Decisions.Should().Contain(decision => decision.Verdict == "no");
        onJoiningWorker.Sentences[^1].Should().StartWith("Not on worker 5: ");
    }

    [Fact]
    public async Task ExplainShard_ARevisionThatIsNotKept_IsOutOfRange()
    {
        await PrepareAsync(3);

        var now = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, Revision = Replication.Current.Revision });
        var futureFailure = await FailureOf(Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, Revision = 1_000_000 }));

        now.Revision.Should().Be(Replication.Current.Revision);
        futureFailure.StatusCode.Should().Be(StatusCode.OutOfRange);
        futureFailure.Detail.Should().StartWith("this node does not have revision 1000000: it has revisions from ");
    }

    [Fact]
    public async Task ExplainShard_APastRevision_DescribesThatState()
    {
        await Operations().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "drain" });
        await PrepareAsync(4);
        var (shard, pastRevision) = (Replication.Current.Workers[1].Shards[0], Replication.Current.Revision);
        var archive = Server.Services.GetRequiredService<StateArchive>();
        await Eventually.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromMilliseconds(250));
            return archive.Find(Replication.Current with { Revision = long.MaxValue }, pastRevision)?.Revision == pastRevision;
        });
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        var past = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = shard, Revision = pastRevision });
        var now = await Operations().ExplainShardAsync(new ExplainShardRequest { ShardId = shard });

        past.Revision.Should().Be(pastRevision);
        past.Sentences[^1].Should().Be("No move is due.");
        now.Revision.Should().BeGreaterThan(pastRevision);
        now.Sentences[^1].Should().Contain("drain").And.Contain("paused");
    }

    [Theory]
    [InlineData(0UL, "", 0, StatusCode.NotFound, "shard 0 not found")]
    [InlineData(999UL, "", 0, StatusCode.NotFound, "shard 999 not found")]
    [InlineData(1UL, "9", 0, StatusCode.NotFound, "worker '9' not found")]
    [InlineData(1UL, "x", 0, StatusCode.InvalidArgument, "worker_id 'x' must be")]
    [InlineData(1UL, "", -1, StatusCode.InvalidArgument, "revision -1 must not be negative")]
    public async Task ExplainShard_UnknownOrInvalidArguments_FailsWithTheReason(ulong shard, string worker, long revision, StatusCode code, string expected)
    {
        await PrepareAsync(3);

        var status = await FailureOf(Operations().ExplainShardAsync(
            new ExplainShardRequest { ShardId = shard, WorkerId = worker, Revision = revision }));

        status.StatusCode.Should().Be(code);
        status.Detail.Should().StartWith(expected);
    }

    [Fact]
    public async Task PlanMoves_OfADrain_CanBeAppliedByItsHashOnlyWhileItIsCurrent()
    {
        await PrepareAsync(4);
        await Operations().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "drain", Reason = "by hand" });
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        var plan = await Operations().PlanMovesAsync(new PlanMovesRequest());
        var applied = await Operations().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash });
        var again = await FailureOf(Operations().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash }));

        plan.Moves.Should().NotBeEmpty().And.OnlyContain(move => move.Kind == "drain" && move.SourceWorkerId == 1);
        applied.Begun.Should().Be(plan.Total);
        again.StatusCode.Should().Be(StatusCode.Aborted);
        again.Detail.Should().StartWith("the state has changed").And.EndWith("has no moves");
        var progress = await Operations().GetProgressAsync(new GetProgressRequest());
        progress.OnTheirWay.Should().Be(plan.Total);
        progress.Moves[0].WaitsFor.Should().NotBeEmpty();
        progress.Sentences.Should().Contain(sentence => sentence.StartsWith("drain has been paused"));
    }

    [Fact]
    public async Task PlanMoves_WithASimulatedFailure_ShowsAllMovesAndCannotBeApplied()
    {
        await PrepareAsync(4);

        var plan = await Operations().PlanMovesAsync(new PlanMovesRequest { DownWorkerIds = { "1" } });

        plan.Total.Should().Be(Replication.Current.Workers[1].Shards.Count);
        plan.Hash.Should().BeEmpty();
        Replication.Current.MovingShards.Should().BeEmpty();
        (await FailureOf(Operations().PlanMovesAsync(new PlanMovesRequest { DrainingWorkerIds = { "9" } }))).StatusCode
            .Should().Be(StatusCode.NotFound);
    }

    [Theory]
    [InlineData("")]
    [InlineData("abc")]
    [InlineData("00000000000000000000000000000000000000000000000000000000000000zz")]
    public async Task ApplyPlan_InvalidHash_FailsWithTheReason(string hash)
    {
        var failure = await FailureOf(Operations().ApplyPlanAsync(new ApplyPlanRequest { Hash = hash }));

        failure.StatusCode.Should().Be(StatusCode.InvalidArgument);
        failure.Detail.Should().Be("hash must be the 64 lower-case hexadecimal digits that a plan shows");
    }

    [Fact]
    public async Task ApplyPlan_WhenNothingHasToMoveAnyMore_ReportsThatNoMovesAreNeeded()
    {
        await PrepareAsync(4);

        var failure = await FailureOf(Operations().ApplyPlanAsync(new ApplyPlanRequest { Hash = new string('0', 64) }));

        failure.StatusCode.Should().Be(StatusCode.Aborted);
        failure.Detail.Should().EndWith("has no moves");
    }

    [Fact]
    public async Task CanStop_WorkersOrAZone_SaysWhatWouldBeLost()
    {
        await PrepareAsync(3);

        var stopOne = await Operations().CanStopAsync(new CanStopRequest { WorkerIds = { "1" } });
        var stopTwo = await Operations().CanStopAsync(new CanStopRequest { WorkerIds = { "1", "2" } });

        stopOne.CanStop.Should().BeTrue();
        (stopOne.Shards, stopOne.ShardsLosingRedundancy, stopOne.ShardsWithoutRefill).Should().Be((16, 16, 16));
        stopTwo.CanStop.Should().BeFalse();
        (stopTwo.ShardsLosingQuorum, stopTwo.LosingQuorum.Count).Should().Be((16, 16));
        (await FailureOf(Operations().CanStopAsync(new CanStopRequest { Zone = "z" }))).Detail.Should().Be("no worker is in zone 'z'");
        (await FailureOf(Operations().CanStopAsync(new CanStopRequest()))).Detail.Should().Be("worker_ids or zone is required");
    }

    [Fact]
    public async Task GetHistory_Filtered_ShowsTheNewestAndSaysThatThereWereMore()
    {
        await PrepareAsync(3);
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" }).ResponseAsync.ContinueWith(_ => { });

        var all = await Operations().GetHistoryAsync(new GetHistoryRequest());
        var last = await Operations().GetHistoryAsync(new GetHistoryRequest { Limit = 1, Subject = "worker" });
        var collection = await Operations().GetHistoryAsync(new GetHistoryRequest { Collection = "docs" });
        var later = await Operations().GetHistoryAsync(new GetHistoryRequest { AfterRevision = all.Entries[^1].Revision });

        all.Entries.Should().HaveCountGreaterThan(3);
        all.More.Should().BeFalse();
        last.Entries.Should().ContainSingle().Which.Subject.Should().Be("worker");
        last.More.Should().BeTrue();
        collection.Entries.Should().ContainSingle().Which.Text.Should().StartWith("collection 'docs' was created with 16 shards, 1 to 16");
        later.Entries.Should().BeEmpty();
        (await FailureOf(Operations().GetHistoryAsync(new GetHistoryRequest { Subject = "x" }))).Detail
            .Should().Be("subject 'x' must be one of worker, collection, move, scheduling, cluster");
    }

    [Fact]
    public async Task PauseScheduling_IsReportedUntilResumed()
    {
        await Operations().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "rebalance", Reason = "night shift" });
        var paused = await Operations().GetSchedulingAsync(new GetSchedulingRequest());
        await Operations().ResumeSchedulingAsync(new ResumeSchedulingRequest { Kind = "rebalance" });
        var resumed = await Operations().GetSchedulingAsync(new GetSchedulingRequest());

        paused.Pauses.Should().ContainSingle().Which.Should().BeEquivalentTo(new { Kind = "rebalance", Reason = "night shift" });
        resumed.Pauses.Should().BeEmpty();
        (await FailureOf(Operations().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "all" }))).Detail
            .Should().Be("kind 'all' must be one of repair, drain, rebalance, leader-balance, split, merge");
    }

    [Fact]
    public async Task Freeze_CausedByANewerState_IsReportedAndCanBeEnded()
    {
        await PrepareAsync(3);

        var unregistered = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "7" });
        await Client.HeartbeatAsync(WithLaterEpoch(1));
        var unconfirmed = await Operations().GetSchedulingAsync(new GetSchedulingRequest());
        await Client.HeartbeatAsync(WithLaterEpoch(2));
        var frozen = await Operations().GetSchedulingAsync(new GetSchedulingRequest());
        var list = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        var refused = await FailureOf(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "new", Dimension = 4 }));
        var earlyLeave = await FailureOf(Operations().LeaveFreezeAsync(new LeaveFreezeRequest()));
        await ReportMembersAsync();
        var settled = await Operations().GetSchedulingAsync(new GetSchedulingRequest());
        await Operations().LeaveFreezeAsync(new LeaveFreezeRequest());
        var after = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });

        unregistered.Ok.Should().BeFalse();
        unconfirmed.Freeze.Should().BeNull("a report from a single worker does not freeze the cluster");
        frozen.Freeze.Reason.Should().Contain("worker 2").And.Contain("epoch 99");
        frozen.Freeze.UnheardShards.Should().Be(16);
        frozen.Freeze.Obstacles.Should().ContainSingle().Which.Should().StartWith("leaders of 16 shards have not reported their members since the freeze");
        earlyLeave.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        (settled.Freeze.UnheardShards, settled.Freeze.Obstacles.Count).Should().Be((0, 0));
        (list.Ok, list.Message).Should().Be((true, "[]"));
        refused.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        after.Message.Should().NotBe("[]");
        after.AssignmentsEpoch.Should().BeGreaterThan(list.AssignmentsEpoch);
        (await Operations().GetSchedulingAsync(new GetSchedulingRequest())).Freeze.Should().BeNull();
    }

    [Fact]
    public async Task DeclareRestore_FreezesTheCluster()
    {
        await Operations().DeclareRestoreAsync(new DeclareRestoreRequest { Reason = "tape 7" });

        (await Operations().GetSchedulingAsync(new GetSchedulingRequest())).Freeze.Reason.Should().Be("it was restored from a backup: tape 7");
    }

    private HeartbeatRequest WithLaterEpoch(ulong worker) => new()
    {
        WorkerId = $"{worker}",
        ShardProgress = { new ShardProgressInfo { ShardId = Replication.Current.Workers[worker].Shards[0], ShardEpoch = 99 } },
    };

    private async Task PrepareAsync(int workers)
    {
        await AddWorkersAsync(workers);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        for (var id = 1; id <= workers; id++)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{id}" };
            foreach (var shard in Replication.Current.Workers[(ulong)id].Shards)
            {
                heartbeat.RunningShards.Add(shard);
                heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard, LeaderId = Replication.Current.Shards[shard].Replicas[0] });
            }

            (await Client.HeartbeatAsync(heartbeat)).Ok.Should().BeTrue();
        }
    }

    private async Task ReportMembersAsync()
    {
        foreach (var shardsOfLeader in Replication.Current.Shards.Values.GroupBy(shard => shard.LeaderId))
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{shardsOfLeader.Key}" };
            heartbeat.ShardMembership.AddRange(shardsOfLeader.Select(shard => new ShardMembershipInfo { ShardId = shard.Id, NodeIds = { shard.Replicas } }));
            (await Client.HeartbeatAsync(heartbeat)).Ok.Should().BeTrue();
        }
    }

    private OperationsService.OperationsServiceClient Operations() => new(Server.Channel);
}
