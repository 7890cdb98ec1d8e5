using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>
/// A dry run describes what a change would do, is refused whenever the real change would be, and leaves the state
/// unchanged.
/// </summary>
public sealed class DryRunCallsTests : ServiceFixture
{
    public static TheoryData<string> ChangeKinds =>
        [.. Enum.GetNames<DryRunRequest.ChangeOneofCase>().Except([nameof(DryRunRequest.ChangeOneofCase.None)])];

    [Fact]
    public async Task DryRun_OfADrain_DescribesTheDrainAndItsMovesWithoutChangingTheState()
    {
        await SetUpClusterAsync(4);
        var before = Replication.Current;

        var dryRun = await SendDryRunAsync(new DryRunRequest { DrainWorker = new DrainWorkerRequest { WorkerId = "1" } });

        dryRun.Revision.Should().Be(before.Revision);
        dryRun.Sentences.Should().ContainSingle().Which.Should().StartWith("worker 1 would be drained: its ");
        (dryRun.Workers, dryRun.Collections, dryRun.Shards).Should().Be((1, 0, 0), "only one worker would change");
        dryRun.Plan[0].Should().MatchRegex("^[0-9]+ moves: [0-9]+ drain\\.$");
        dryRun.Plan.Should().OnlyHaveUniqueItems();
        dryRun.Warnings.Should().ContainMatch("*will have no spare worker*");
        Replication.Current.Should().BeSameAs(before);
    }

    [Fact]
    public async Task DryRun_OfAPlanOrARebalance_ListsTheMovesOrFailsLikeTheRealCall()
    {
        await SetUpClusterAsync(4);
        foreach (var kind in new[] { "drain", "rebalance" })
        {
            await CreateOperationsClient().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = kind });
        }

        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var plan = await CreateOperationsClient().PlanMovesAsync(new PlanMovesRequest());
        var before = Replication.Current;

        var dryRun = await SendDryRunAsync(new DryRunRequest { ApplyPlan = new ApplyPlanRequest { Hash = plan.Hash } });
        var pausedFailure = await GetFailureStatusAsync(CreateDryRunClient().DryRunAsync(new DryRunRequest { Rebalance = new RebalanceRequest() }));
        var outdatedPlanFailure = await GetFailureStatusAsync(CreateDryRunClient().DryRunAsync(new DryRunRequest { ApplyPlan = new ApplyPlanRequest { Hash = new string('0', 64) } }));

        dryRun.Sentences.Should().HaveCount(plan.Total);
        dryRun.Shards.Should().Be(plan.Total);
        pausedFailure.Detail.Should().Be("rebalancing is paused: resume it first");
        outdatedPlanFailure.StatusCode.Should().Be(StatusCode.Aborted);
        Replication.Current.Should().BeSameAs(before);
        (await CreateOperationsClient().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash })).Begun.Should().Be(plan.Total, "the dry run started no move");
    }

    [Fact]
    public async Task DryRun_OfANoOp_ReportsNoChanges()
    {
        await SetUpClusterAsync(3);

        var dryRun = await SendDryRunAsync(new DryRunRequest { UndrainWorker = new UndrainWorkerRequest { WorkerId = "1" } });

        dryRun.Sentences.Concat(dryRun.Plan).Should().BeEmpty();
        (dryRun.Workers, dryRun.Collections, dryRun.Shards).Should().Be((0, 0, 0));
    }

    [Fact]
    public async Task DryRun_OfAWriteWithAnIdempotencyKey_DoesNotConsumeTheKey()
    {
        await SetUpClusterAsync(3);
        var request = new CreateCollectionRequest { Name = "new", Dimension = 4 };
        var headers = new Metadata { { "idempotency-key", "one" } };

        await CreateDryRunClient().DryRunAsync(new DryRunRequest { CreateCollection = request }, headers);
        var created = await Client.CreateCollectionAsync(request, headers);

        created.Success.Should().BeTrue();
        Replication.Current.Collections.Should().ContainKey("new");
    }

    // This test sends an empty request for each kind of change. Valid membership changes need a real cluster, so other
    // tests cover them.
    [Theory]
    [MemberData(nameof(ChangeKinds))]
    [Trait("Category", "Long")]
    public async Task DryRun_OfEachChange_IsSupportedAndWritesNothing(string changeKind)
    {
        await SetUpClusterAsync(3);
        var before = Replication.Current;
        var field = DryRunRequest.Descriptor.Oneofs.Single().Fields
            .Single(candidate => candidate.Name.Replace("_", "", StringComparison.Ordinal).Equals(changeKind, StringComparison.OrdinalIgnoreCase));
        var request = new DryRunRequest();
        field.Accessor.SetValue(request, field.MessageType.Parser.ParseFrom([]));

        var detail = await CreateDryRunClient().DryRunAsync(request).ResponseAsync
            .ContinueWith(call => (call.Exception?.InnerException as RpcException)?.Status.Detail ?? "");

        detail.Should().NotBe("change is required");
        Replication.Current.Should().BeSameAs(before);
    }

    [Fact]
    public async Task DryRun_WithoutAChange_FailsWithInvalidArgument()
    {
        var status = await GetFailureStatusAsync(CreateDryRunClient().DryRunAsync(new DryRunRequest()));

        status.Should().Be(new Status(StatusCode.InvalidArgument, "change is required"));
    }

    private async Task<DryRunResponse> SendDryRunAsync(DryRunRequest request) => await CreateDryRunClient().DryRunAsync(request);

    private async Task SetUpClusterAsync(int workerCount)
    {
        await AddWorkersAsync(workerCount);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        for (var id = 1UL; id <= (ulong)workerCount; id++)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{id}" };
            foreach (var shard in Replication.Current.Workers[id].Shards)
            {
                heartbeat.RunningShards.Add(shard);
                heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard, LeaderId = Replication.Current.Shards[shard].Replicas[0] });
            }

            (await Client.HeartbeatAsync(heartbeat)).Ok.Should().BeTrue();
        }
    }

    private DryRunService.DryRunServiceClient CreateDryRunClient() => new(Server.Channel);

    private OperationsService.OperationsServiceClient CreateOperationsClient() => new(Server.Channel);
}
