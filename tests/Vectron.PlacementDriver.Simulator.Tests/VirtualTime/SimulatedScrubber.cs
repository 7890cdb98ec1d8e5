using System.Collections.Immutable;
using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Runs <c>vectron-pd scrub</c> and <c>worker confirm</c> in virtual time, and checks their results. The command line's
/// own code makes every decision.
/// </summary>
/// <remarks>A vector's id is its key in decimal. No index is poor, so there are no searches.</remarks>
internal sealed class SimulatedScrubber(VirtualScenario run)
{
    private readonly RepairCheck check = new(run);

    /// <summary>Scrubs the shards that the request lists.</summary>
    public ScrubOutcome Scrub(DescribeCopiesRequest request) => Scrub(List(request).Shards);

    /// <summary>Confirms a worker's copies, unless the command or the driver refuses.</summary>
    public void Confirm(ulong workerId)
    {
        var listing = List(new DescribeCopiesRequest { WorkerId = Format(workerId) });
        if (listing.Shards.IsEmpty)
        {
            return;
        }

        var confirmation = new CopyConfirmation(workerId, listing);
        var report = Scrub(confirmation.GetShardsToScrub());

        // The command suggests --allow-empty "if no vectors are expected there".
        var allowsEmpty = report.EmptyShardIds.All(id => run.GetTruth(id).IsEmpty);
        var refusal = confirmation.FindObstacle(report, allowsEmpty) ?? FindRefusal(confirmation.CreateRequest());
        run.Cluster.Log($"the operator runs 'worker confirm {workerId}': {refusal ?? "done"}");
        if (refusal is null)
        {
            check.CheckConfirmation(workerId, listing.Shards);
        }
    }

    public static ulong ParseKey(string vectorId) => ulong.Parse(vectorId, CultureInfo.InvariantCulture);

    private static string Format(ulong number) => number.ToString(CultureInfo.InvariantCulture);

    public ScrubOutcome Scrub(ImmutableArray<ShardCopies> shards)
    {
        ShardOutcome[] outcomes = [.. shards.Select(Compare)];
        if (outcomes.Length > 0)
        {
            var request = new RecordScrubRequest { Shards = { outcomes.Select(outcome => outcome.ToRecord()) } };
            FindRefusal(request).Should().BeNull();
        }

        foreach (var shard in shards)
        {
            new WrongCopyCheck(run, shard).CheckMarks();
        }

        return ScrubOutcome.Of(dryRun: false, outcomes);
    }

    private ShardOutcome Compare(ShardCopies shard)
    {
        var outcome = new ExactScrub(run.Cluster.ReadForScrub).Compare(shard);
        check.CheckMarks(outcome, run.GetTruth(shard.ShardId));
        return outcome;
    }

    public CopyListing List(DescribeCopiesRequest request)
    {
        var (response, status, detail) = run.Driver.Call(request);
        status.Should().Be(StatusCode.OK, detail);
        var page = (DescribeCopiesResponse)response!;
        page.More.Should().BeFalse("the scenarios' shards fit on one page");
        return new CopyListing(page.Revision, [.. page.Shards]);
    }

    public string? FindRefusal(IMessage request) =>
        run.Driver.Call(request) is { Status: not StatusCode.OK } failure ? failure.Detail : null;
}
