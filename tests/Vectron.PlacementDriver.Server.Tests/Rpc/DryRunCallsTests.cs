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
    public static TheoryData<string> Changes =>
        [.. Enum.GetNames<DryRunRequest.ChangeOneofCase>().Except([nameof(DryRunRequest.ChangeOneofCase.None)])];

    [Fact]
    public async Task DryRun_OfADrain_DescribesTheDrainAndItsMovesWithoutChangingTheState()
    {
        await PrepareAsync(4);
        var before = Replication.Current;

        var dryRun = await SendDryRunAsync(new DryRunRequest { DrainWorker = new DrainWorkerRequest { WorkerId = "1" } });

        dryRun.Revision.Should().Be(before.Revision);
        dryRun.Sentences.Should().ContainSingle().Which.Should().StartWith("worker 1 is draining: its ");
        (dryRun.Workers, dryRun.Collections, dryRun.Shards).Should().Be((1, 0, 0));
        dryRun.Plan[0].Should().MatchRegex("^[0-9]+ moves: [0-9]+ drain\\.$");
        dryRun.Warnings.Should().ContainMatch("*will have no spare worker*");
        Replication.Current.Should().BeSameAs(before);
    }

    [Fact]
    public async Task DryRun_OfAPlanAndOfARebalance_NamesTheMovesThatWouldBegin()
    {
        await PrepareAsync(4);
        foreach (var kind in new[] { "drain", "rebalance" })
        {
            await Operations().PauseSchedulingAsync(new PauseSchedulingRequest { Kind = kind });
        }

        await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var plan = await Operations().PlanMovesAsync(new PlanMovesRequest());
        var before = Replication.Current;

        var dryRun = await SendDryRunAsync(new DryRunRequest { ApplyPlan = new ApplyPlanRequest { Hash = plan.Hash } });
        var paused = await FailureOf(DryRuns().DryRunAsync(new DryRunRequest { Rebalance = new RebalanceRequest() }));
        var outdated = await FailureOf(DryRuns().DryRunAsync(new DryRunRequest { ApplyPlan = new ApplyPlanRequest { Hash = new string('0', 64) } }));

        dryRun.Sentences.Should().HaveCount(plan.Total);
        dryRun.Shards.Should().Be(plan.Total);
        paused.Detail.Should().Be("rebalancing is paused: resume it first");
        outdated.StatusCode.Should().Be(StatusCode.Aborted);
        Replication.Current.Should().BeSameAs(before);
        (await Operations().ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash })).Begun.Should().Be(plan.Total, "the dry run started no move");
    }

    [Fact]
    public async Task DryRun_OfANoOp_ReportsNoChanges()
    {
        await PrepareAsync(3);

        var dryRun = await SendDryRunAsync(new DryRunRequest { UndrainWorker = new UndrainWorkerRequest { WorkerId = "1" } });

        dryRun.Sentences.Concat(dryRun.Plan).Should().BeEmpty();
        (dryRun.Workers, dryRun.Collections, dryRun.Shards).Should().Be((0, 0, 0));
    }

    [Fact]
    public async Task DryRun_OfAWriteWithAnIdempotencyKey_DoesNotConsumeTheKey()
    {
        await PrepareAsync(3);
        var request = new CreateCollectionRequest { Name = "new", Dimension = 4 };
        var key = new Metadata { { "idempotency-key", "one" } };

        await DryRuns().DryRunAsync(new DryRunRequest { CreateCollection = request }, key);
        var created = await Client.CreateCollectionAsync(request, key);

        created.Success.Should().BeTrue();
        Replication.Current.Collections.Should().ContainKey("new");
    }

    // Membership changes need a real cluster, so other tests cover them.
    [Theory]
    [MemberData(nameof(Changes))]
    public async Task DryRun_OfEachChange_IsSupportedAndWritesNothing(string change)
    {
        await PrepareAsync(3);
        var before = Replication.Current;
        var field = DryRunRequest.Descriptor.Oneofs.Single().Fields
            .Single(candidate => candidate.Name.Replace("_", "", StringComparison.Ordinal).Equals(change, StringComparison.OrdinalIgnoreCase));
        var request = new DryRunRequest();
        field.Accessor.SetValue(request, field.MessageType.Parser.ParseFrom([]));

        var detail = await DryRuns().DryRunAsync(request).ResponseAsync
            .ContinueWith(call => (call.Exception?.InnerException as RpcException)?.Status.Detail ?? "");

        detail.Should().NotBe("change is required");
        Replication.Current.Should().BeSameAs(before);
    }

    [Fact]
    public async Task DryRun_WithoutAChange_IsInvalid()
    {
        var status = await FailureOf(DryRuns().DryRunAsync(new DryRunRequest()));

        status.Should().Be(new Status(StatusCode.InvalidArgument, "change is required"));
    }

    private async Task<DryRunResponse> SendDryRunAsync(DryRunRequest request) => await DryRuns().DryRunAsync(request);

    private async Task PrepareAsync(int workers)
    {
        await AddWorkersAsync(workers);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        for (var id = 1UL; id <= (ulong)workers; id++)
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

    private DryRunService.DryRunServiceClient DryRuns() => new(Server.Channel);

    private OperationsService.OperationsServiceClient Operations() => new(Server.Channel);
}
