using Grpc.Core;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests the calls of a scrubber, and what the page gets to see of their results.</summary>
public sealed class ScrubCallsTests : ServiceFixture
{
    private Admin.WorkerService.WorkerServiceClient Copies => new(Server.Channel);

    [Theory]
    [InlineData(0)]
    [InlineData(1_001)]
    public async Task DescribeCopies_WithALimitOutOfBounds_IsInvalid(int due)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(async () => await Copies.DescribeCopiesAsync(new Admin.DescribeCopiesRequest { Due = due }));

        failure.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.InvalidArgument, Detail = $"due {due} must be from 1 to 1000" });
    }

    [Theory]
    [InlineData(0, 50, 1, "revision is required")]
    [InlineData(1, 101, 1, "held_percent must be from 0 to 100")]
    [InlineData(1, 50, 9, "verdict is unknown")]
    public async Task RecordScrub_WithAMalformedResult_IsInvalid(long revision, int heldPercent, int verdict, string message)
    {
        var finding = new Admin.CopyFinding { WorkerId = 1, HeldPercent = heldPercent, Verdict = (Admin.CopyVerdict)verdict };
        var shard = new Admin.ScrubbedShard { ShardId = 1, Result = new() { Start = new() { Revision = revision }, Findings = { finding } } };

        var failure = await Assert.ThrowsAsync<RpcException>(async () => await Copies.RecordScrubAsync(new Admin.RecordScrubRequest { Shards = { shard } }));

        failure.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.InvalidArgument, Detail = message });
    }

    [Fact]
    public void EmptyResult_EntersTheCommand()
    {
        var shard = new Admin.ScrubbedShard { ShardId = 1, Result = new() { Empty = true } };

        var command = ScrubRequests.ToCommand(new Admin.RecordScrubRequest { Shards = { shard } });

        command.Shards[0].Result!.IsEmpty.Should().BeTrue();
    }

    [Fact]
    public void ShareOfADifference_EntersTheCommand()
    {
        Admin.CopyDifference[] differences = [new() { HeldPercent = 0 }, new()];
        var shard = new Admin.ScrubbedShard { ShardId = 1, Result = new() { Differences = { differences } } };

        var command = ScrubRequests.ToCommand(new Admin.RecordScrubRequest { Shards = { shard } });

        command.Shards[0].Result!.Differences.Select(each => each.HeldPercent).Should().Equal(0, null);
    }

    [Fact]
    public async Task Page_ShowsTheCleanScrub_AndResendsAWorkerWhoseCopyWasMarked()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var before = Evaluate(Replication.Current);
        var shards = (await Copies.DescribeCopiesAsync(new Admin.DescribeCopiesRequest { All = true })).Shards;
        var records = shards.Take(2).Select(shard => new Admin.ScrubbedShard
        {
            ShardId = shard.ShardId,
            Epoch = shard.Epoch,
            CheckedWorkerIds = { 1, 2, 3 },
            Result = new() { Start = shard.ScrubStart },
        }).ToArray();
        records[1].Result.Findings.Add(new Admin.CopyFinding { WorkerId = 2, Verdict = Admin.CopyVerdict.Stale, VectorId = new string('x', 300) });

        await Copies.RecordScrubAsync(new Admin.RecordScrubRequest { Shards = { records } });

        var after = Evaluate(Replication.Current);
        after.FindWorkersWithChangedCopies(before).Select(worker => PageWorker.Of(after, worker))
            .Select(worker => (worker.Id, worker.MarkedOrUnverifiedCopyCount)).Should().Equal((2UL, 1));
        records.Select(record => PageShard.Of(after, after.Snapshot.Shards[record.ShardId]).CleanScrubUnixMs)
            .Should().Equal(after.Snapshot.ClockUnixMs, 0);
    }

    private static PageState Evaluate(PlacementSnapshot snapshot) => new(new EvaluatedState(snapshot, HealthReport.Of(snapshot)));
}
