using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests the gRPC calls of the operations service.</summary>
public sealed class OperationsCallsTests : ServiceFixture
{
    [Fact]
    public async Task ExplainShard_ListsTheMembersAndExplainsWhyAWorkerIsNotEligible()
    {
        await SetUpClusterAsync(4);
        var nonMemberId = new ulong[] { 1, 2, 3, 4 }.First(id => !Replication.Current.Shards[1].Replicas.Contains(id));
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "e:1", RaftAddress = "e:2" });

        var withoutWorker = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = 1 });
        var forNonMember = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, WorkerId = $"{nonMemberId}" });
        var forJoiningWorker = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, WorkerId = "5" });

        withoutWorker.Sentences[0].Should().StartWith("Shard 1 of collection 'docs' is at epoch 1 on workers ");
        withoutWorker.Decisions.Should().BeEmpty();
        forNonMember.Decisions.Should().NotBeEmpty();
        forJoiningWorker.Decisions.Should().Contain(decision => decision.Verdict == "no");

        // The last sentence says why a replica cannot be placed on worker 5.
        forJoiningWorker.Sentences[^1].Should().StartWith("Not on worker 5: ");
    }

    [Fact]
    public async Task ExplainShard_RevisionThatIsNotStored_FailsWithOutOfRange()
    {
        await SetUpClusterAsync(3);

        var currentExplanation = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, Revision = Replication.Current.Revision });
        var futureRevisionFailure = await GetFailureStatusAsync(CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = 1, Revision = 1_000_000 }));

        currentExplanation.Revision.Should().Be(Replication.Current.Revision);
        futureRevisionFailure.StatusCode.Should().Be(StatusCode.OutOfRange);
        futureRevisionFailure.Detail.Should().StartWith("this node does not have revision 1000000: it has revisions from ");
    }

    [Fact]
    public async Task ExplainShard_PastRevision_DescribesTheStateAtThatRevision()
    {
        await CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "drain" });
        await SetUpClusterAsync(4);
        var (shard, pastRevision) = (Replication.Current.Workers[1].Shards[0], Replication.Current.Revision);
        var archive = Server.Services.GetRequiredService<StateArchive>();
        await Eventually.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromMilliseconds(250));
            return archive.Find(Replication.Current with { Revision = long.MaxValue }, pastRevision)?.Revision == pastRevision;
        });
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        var pastExplanation = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = shard, Revision = pastRevision });
        var currentExplanation = await CreateOperationsClient().ExplainShardAsync(new ExplainShardRequest { ShardId = shard });

        pastExplanation.Revision.Should().Be(pastRevision);
        pastExplanation.Sentences[^1].Should().Be("No move is due.");
        currentExplanation.Revision.Should().BeGreaterThan(pastRevision);
        currentExplanation.Sentences[^1].Should().Contain("drain").And.Contain("paused");
    }

    [Theory]
    [InlineData(0UL, "", 0, StatusCode.NotFound, "shard 0 not found")]
    [InlineData(999UL, "", 0, StatusCode.NotFound, "shard 999 not found")]
    [InlineData(1UL, "9", 0, StatusCode.NotFound, "worker '9' not found")]
    [InlineData(1UL, "x", 0, StatusCode.InvalidArgument, "worker_id 'x' must be")]
    [InlineData(1UL, "", -1, StatusCode.InvalidArgument, "revision -1 must not be negative")]
    public async Task ExplainShard_UnknownOrInvalidArguments_FailsWithTheReason(ulong shard, string workerId, long revision, StatusCode code, string expected)
    {
        await SetUpClusterAsync(3);

        var status = await GetFailureStatusAsync(CreateOperationsClient().ExplainShardAsync(
            new ExplainShardRequest { ShardId = shard, WorkerId = workerId, Revision = revision }));

        status.StatusCode.Should().Be(code);
        status.Detail.Should().StartWith(expected);
    }

    [Fact]
    public async Task ApplyPlan_WithTheHashOfADrainPlan_SucceedsOnlyWhileThePlanIsCurrent()
    {
        await SetUpClusterAsync(4);
        await CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "drain", Reason = "by hand" });
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        var plan = await CreateOperationsClient().PlanMovesAsync(new PlanMovesRequest());
        var applied = await CreateOperationsClient().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash });
        var secondApplyFailure = await GetFailureStatusAsync(CreateOperationsClient().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash }));

        plan.Moves.Should().NotBeEmpty().And.OnlyContain(move => move.Kind == "drain" && move.SourceWorkerId == 1);
        applied.Begun.Should().Be(plan.Total);
        secondApplyFailure.StatusCode.Should().Be(StatusCode.Aborted);
        secondApplyFailure.Detail.Should().StartWith("the state has changed").And.EndWith("has no moves");
        var progress = await CreateOperationsClient().GetProgressAsync(new GetProgressRequest());
        progress.OnTheirWay.Should().Be(plan.Total, "all planned moves are in progress");
        progress.Moves[0].WaitsFor.Should().NotBeEmpty();
        progress.Sentences.Should().Contain(sentence => sentence.StartsWith("drain has been paused"));
    }

    [Fact]
    public async Task GetProgress_OfAGoal_ReturnsWhatTheNextCallNeedsToNoticeACancellation()
    {
        await SetUpClusterAsync(4);
        var operations = CreateOperationsClient();
        await operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "drain" });
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var plan = await operations.PlanMovesAsync(new PlanMovesRequest());
        await operations.ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash });
        var planned = plan.Moves[0];
        var move = new GoalMove
        {
            ShardId = planned.ShardId,
            Kind = planned.Kind,
            SourceWorkerId = 1,
            TargetWorkerId = planned.TargetWorkerId,
        };

        var all = await operations.GetProgressAsync(new());
        var running = await operations.GetProgressAsync(
            new() { Goal = new() { PlanFinished = true, FollowedMoves = { move } } });
        await operations.CancelMoveAsync(new CancelMoveRequest { ShardId = move.ShardId });
        var cancelled = await operations.GetProgressAsync(new() { Goal = running.Goal });

        (all.Remaining, all.Verdict, all.Reason).Should()
            .Be((all.OnTheirWay + all.Wanted, GoalVerdict.Pending, all.Sentences[0]));
        (running.Remaining, running.Verdict).Should().Be((1, GoalVerdict.Pending));
        running.Goal.FollowedMoves.Should().Equal(move);
        cancelled.Verdict.Should().Be(GoalVerdict.Withdrawn);
        cancelled.Reason.Should().Contain("drain is paused");
    }

    [Fact]
    public async Task GetProgress_OfAReplacement_ListsTheWorkersShards()
    {
        await SetUpClusterAsync(4);

        var answer = await CreateOperationsClient().GetProgressAsync(
            new() { Goal = new() { Replacement = new() { WorkerId = "1" } } });

        answer.Goal.Replacement.Before.Shards.Should()
            .Equal(Replication.Current.Workers[1].Shards.Select(id => new ShardSize { ShardId = id, Members = 3 }));
    }

    [Theory]
    [InlineData("{}", StatusCode.InvalidArgument, "one kind of goal")]
    [InlineData("{'balanced': false}", StatusCode.InvalidArgument, "one kind of goal")]
    [InlineData("{'drainedWorkerId': 'x'}", StatusCode.InvalidArgument, "worker_id")]
    [InlineData("{'drainedWorkerId': '99'}", StatusCode.NotFound, "worker '99' not found")]
    [InlineData("{'replacement': {}}", StatusCode.InvalidArgument, "worker_id")]
    [InlineData("{'rules': {'collection': 'docs'}}", StatusCode.InvalidArgument, "rules are required")]
    [InlineData("{'rolledBackShardId': 0}", StatusCode.NotFound, "shard 0 not found")]
    [InlineData("{'planFinished': true, 'followedMoves': [{}]}", StatusCode.InvalidArgument, "kind of a move")]
    public async Task GetProgress_OfAnInvalidGoal_FailsWithTheReason(string json, StatusCode code, string reason)
    {
        await SetUpClusterAsync(3);
        var request = new GetProgressRequest { Goal = Goal.Parser.ParseJson(json.Replace('\'', '"')) };

        var status = await GetFailureStatusAsync(CreateOperationsClient().GetProgressAsync(request));

        status.StatusCode.Should().Be(code);
        status.Detail.Should().Contain(reason);
    }

    [Fact]
    public async Task GetProgress_OfRandomGoals_HasAVerdictOrRefusesThem()
    {
        await SetUpClusterAsync(4);
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var random = new Random(1);
        ulong[] ids = [0, 1, 2, 4, ulong.MaxValue, .. Replication.Current.Shards.Keys.Take(3)];
        for (var i = 0; i < 200; i++)
        {
            Goal[] goals =
            [
                new() { DrainedWorkerId = $"{Pick()}" },
                new() { Replacement = new() { WorkerId = "1", Before = new() { Shards = { PickSize() } } } },
                new() { Rules = new() { Collection = "docs", Rules = new() { ReplicationFactor = (int)Pick() } } },
                new() { PlanFinished = true },
                new() { Balanced = true },
                new() { Move = PickMove() },
                new() { RolledBackShardId = Pick() },
                new() { ReportedShardId = Pick() },
                new() { FreezeMayEnd = true },
            ];
            var goal = new Goal(goals[i % goals.Length]) { FollowedMoves = { PickMove(), PickMove() } };
            try
            {
                var answer = await CreateOperationsClient().GetProgressAsync(new() { Goal = goal });
                answer.Verdict.Should().NotBe(GoalVerdict.Unspecified, "{0}", goal);
            }
            catch (RpcException refusal)
            {
                refusal.StatusCode.Should().BeOneOf([StatusCode.InvalidArgument, StatusCode.NotFound], "{0}", goal);
            }
        }

        ulong Pick() => ids[random.Next(ids.Length)];

        ShardSize PickSize() => new() { ShardId = Pick(), Members = (int)Pick() };

        GoalMove PickMove() =>
            new() { ShardId = Pick(), Kind = "drain", SourceWorkerId = Pick(), TargetWorkerId = Pick() };
    }

    [Fact]
    public async Task PlanMoves_WithASimulatedFailure_ShowsAllMovesAndCannotBeApplied()
    {
        await SetUpClusterAsync(4);

        var plan = await CreateOperationsClient().PlanMovesAsync(new PlanMovesRequest { DownWorkerIds = { "1" } });

        plan.Total.Should().Be(Replication.Current.Workers[1].Shards.Count);
        plan.Hash.Should().BeEmpty();
        Replication.Current.MovingShards.Should().BeEmpty();
        (await GetFailureStatusAsync(CreateOperationsClient().PlanMovesAsync(new PlanMovesRequest { DrainingWorkerIds = { "9" } }))).StatusCode
            .Should().Be(StatusCode.NotFound);
    }

    [Theory]
    [InlineData("")]
    [InlineData("abc")]
    [InlineData("00000000000000000000000000000000000000000000000000000000000000zz")]
    public async Task ApplyPlan_InvalidHash_FailsWithTheReason(string hash)
    {
        var failure = await GetFailureStatusAsync(CreateOperationsClient().ApplyPlanAsync(new ApplyPlanRequest { Hash = hash }));

        failure.StatusCode.Should().Be(StatusCode.InvalidArgument);
        failure.Detail.Should().Be("hash must be the 64 lower-case hexadecimal digits that a plan shows");
    }

    [Fact]
    public async Task ApplyPlan_WhenNothingHasToMoveAnyMore_ReportsThatNoMovesAreNeeded()
    {
        await SetUpClusterAsync(4);

        var failure = await GetFailureStatusAsync(CreateOperationsClient().ApplyPlanAsync(new ApplyPlanRequest { Hash = new string('0', 64) }));

        failure.StatusCode.Should().Be(StatusCode.Aborted);
        failure.Detail.Should().EndWith("has no moves");
    }

    [Fact]
    public async Task CanStop_WorkersOrAZone_ReportsLostRedundancyAndQuorum()
    {
        await SetUpClusterAsync(3);

        var stopOne = await CreateOperationsClient().CanStopAsync(new CanStopRequest { WorkerIds = { "1" } });
        var stopTwo = await CreateOperationsClient().CanStopAsync(new CanStopRequest { WorkerIds = { "1", "2" } });

        stopOne.CanStop.Should().BeTrue();
        (stopOne.Shards, stopOne.ShardsLosingRedundancy, stopOne.ShardsWithoutRefill).Should().Be(
            (16, 16, 16), "every shard would lose a replica, and no other worker could take it over");
        stopTwo.CanStop.Should().BeFalse();
        (stopTwo.ShardsLosingQuorum, stopTwo.LosingQuorum.Count).Should().Be((16, 16));
        (await GetFailureStatusAsync(CreateOperationsClient().CanStopAsync(new CanStopRequest { Zone = "z" }))).Detail.Should().Be("no worker is in zone 'z'");
        (await GetFailureStatusAsync(CreateOperationsClient().CanStopAsync(new CanStopRequest()))).Detail.Should().Be("worker_ids or zone is required");
    }

    [Fact]
    public async Task GetHistory_WithFiltersAndALimit_ReturnsTheNewestMatchesAndReportsWhetherMoreExist()
    {
        await SetUpClusterAsync(3);
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" }).ResponseAsync.ContinueWith(_ => { });

        var fullHistory = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest());
        var newestWorkerHistory = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { Limit = 1, Subject = "worker" });
        var collectionHistory = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { Collection = "docs" });
        var laterHistory = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { AfterRevision = fullHistory.Entries[^1].Revision });

        fullHistory.Entries.Should().HaveCountGreaterThan(3);
        fullHistory.More.Should().BeFalse();
        newestWorkerHistory.Entries.Should().ContainSingle().Which.Subject.Should().Be("worker");
        newestWorkerHistory.More.Should().BeTrue();
        collectionHistory.Entries.Should().ContainSingle().Which.Text.Should().StartWith("collection 'docs' was created with 16 shards, ids 1 to 16");
        laterHistory.Entries.Should().BeEmpty();
        (await GetFailureStatusAsync(CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { Subject = "x" }))).Detail
            .Should().Be("subject 'x' must be one of worker, collection, move, scheduling, cluster, outage, settings");
    }

    [Fact]
    public async Task GetHistory_OfChanges_AdmitsThatPlainTextHasNoKind()
    {
        await SetUpClusterAsync(3);
        var created = Replication.Current.History.Entries.Single(entry => entry.Collection == "docs");
        var text = StateMachine.Messages.CodedMessage.FromText("collection was deleted");
        var plain = created with { UnixMs = 1, Text = text };
        Replication.Apply(new StateMachine.Upgrades.RaiseFeatureLevel(StateMachine.Upgrades.FeatureLevels.Newest));
        Replication.Restore(Replication.Current with
        {
            History = StateMachine.History.HistoryLedger.Of([plain]),
            LastingHistory = PlacementSnapshot.Empty.LastingHistory,
        });
        await CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "rebalance" });

        var all = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { OnlyChanges = true });
        var recent = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { SinceUnixMs = 2 });

        all.Entries.Select(entry => entry.ChangeKind).Should().Equal("scheduling-paused");
        recent.Entries.Should().NotContain(entry => entry.UnixMs == 1);
        (all.ChangeKindsKnown, recent.ChangeKindsKnown).Should().Be((false, true));
    }

    [Fact]
    public async Task GetHistory_WithTheHighestLimit_ReachesEveryKeptEntry()
    {
        await SetUpClusterAsync(3);
        var entries = Enumerable.Repeat(Replication.Current.History.Entries[0], 1_500).ToArray();
        Replication.Restore(Replication.Current with { History = StateMachine.History.HistoryLedger.Of(entries) });
        var mostKept = (int)SettingCatalog.Find("history_kept")!.Highest;

        var history = await CreateOperationsClient().GetHistoryAsync(new GetHistoryRequest { Limit = mostKept });

        history.Entries.Should().HaveCountGreaterThanOrEqualTo(entries.Length);
        history.More.Should().BeFalse();
    }

    [Fact]
    public async Task PauseScheduling_IsReportedUntilResumed()
    {
        await CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "rebalance", Reason = "night shift" });
        var paused = await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest());
        await CreateOperationsClient().ResumeSchedulingAsync(new ResumeSchedulingRequest { Kind = "rebalance" });
        var resumed = await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest());

        paused.Pauses.Should().ContainSingle().Which.Should().BeEquivalentTo(new { Kind = "rebalance", Reason = "night shift" });
        resumed.Pauses.Should().BeEmpty();
        (await GetFailureStatusAsync(CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "all" }))).Detail
            .Should().Be("kind 'all' must be one of repair, drain, rebalance, leader-balance, split, merge, copy-repair");
    }

    [Fact]
    public async Task Freeze_CausedByWorkersReportingANewerEpoch_IsReportedAndCanBeEnded()
    {
        await SetUpClusterAsync(3);

        var unknownWorkerResponse = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "7" });
        await Client.HeartbeatAsync(CreateHeartbeatWithNewerEpoch(1));
        var afterFirstReport = await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest());
        await Client.HeartbeatAsync(CreateHeartbeatWithNewerEpoch(2));
        var afterSecondReport = await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest());
        var responseWhileFrozen = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        var createFailure = await GetFailureStatusAsync(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "new", Dimension = 4 }));
        var earlyLeaveFailure = await GetFailureStatusAsync(CreateOperationsClient().LeaveFreezeAsync(new LeaveFreezeRequest()));
        await ReportMembersAsync();
        var afterMemberReports = await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest());
        await CreateOperationsClient().LeaveFreezeAsync(new LeaveFreezeRequest());
        var responseAfterFreeze = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });

        unknownWorkerResponse.Ok.Should().BeFalse();
        afterFirstReport.Freeze.Should().BeNull("a report from a single worker does not freeze the cluster");
        afterSecondReport.Freeze.Reason.Should().Contain("worker 2").And.Contain("epoch 99");
        afterSecondReport.Freeze.UnheardShards.Should().Be(16, "no shard leader has reported its shard's members since the freeze");
        afterSecondReport.Freeze.Obstacles.Should().ContainSingle().Which.Should().StartWith("the leaders of some shards (16 in total) have not reported their members since the freeze");
        earlyLeaveFailure.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        (afterMemberReports.Freeze.UnheardShards, afterMemberReports.Freeze.Obstacles.Count).Should().Be((0, 0));
        (responseWhileFrozen.Ok, responseWhileFrozen.Message).Should().Be((true, "[]"), "a frozen cluster sends empty assignment lists");
        createFailure.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        responseAfterFreeze.Message.Should().NotBe("[]");
        responseAfterFreeze.AssignmentsEpoch.Should().BeGreaterThan(responseWhileFrozen.AssignmentsEpoch);
        (await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest())).Freeze.Should().BeNull();
    }

    [Fact]
    public async Task DeclareRestore_FreezesTheCluster()
    {
        await CreateOperationsClient().DeclareRestoreAsync(new DeclareRestoreRequest { Reason = "tape 7" });

        (await CreateOperationsClient().GetSchedulingAsync(new GetSchedulingRequest())).Freeze.Reason
            .Should().Be("an operator declared the freeze: tape 7");
    }

    [Theory]
    [InlineData(16, false)]
    [InlineData(4_096, true)]
    [Trait("Category", "Long")]
    public async Task Forecasts_SayWhetherTheyStoppedEarly(int shardCount, bool isPartial)
    {
        Replication.Apply(new UpdateSettings([new("shards_per_collection", shardCount), new("replication_factor", 1), new("trust_replicas", 1)]));
        await SetUpClusterAsync(1);
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "e:1", RaftAddress = "e:2" });
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2" });
        await ReportMembersAsync();
        await ReportLeadershipAsync(1);
        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        var progress = await CreateOperationsClient().GetProgressAsync(new GetProgressRequest());
        var plan = await CreateOperationsClient().PlanMovesAsync(new PlanMovesRequest { DrainingWorkerIds = { "1" } });

        (progress.Partial, plan.Partial).Should().Be((isPartial, isPartial));
        (progress.Wanted < shardCount).Should().Be(isPartial, "{0}", progress.Sentences);
    }

    private HeartbeatRequest CreateHeartbeatWithNewerEpoch(ulong workerId) => new()
    {
        WorkerId = $"{workerId}",
        ShardProgress = { new ShardProgressInfo { ShardId = Replication.Current.Workers[workerId].Shards[0], ShardEpoch = 99 } },
    };

    private async Task SetUpClusterAsync(int workerCount)
    {
        await AddWorkersAsync(workerCount);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        for (var id = 1; id <= workerCount; id++)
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

    private OperationsService.OperationsServiceClient CreateOperationsClient() => new(Server.Channel);
}
