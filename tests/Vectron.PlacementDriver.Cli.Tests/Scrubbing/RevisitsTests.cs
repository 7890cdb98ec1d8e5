using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <summary>Tests when the scrubber returns to a shard. Each shard has copies on workers 1 and 2.</summary>
public sealed class RevisitsTests
{
    private static readonly ShardFilter NoPause = new(SkippedCollections: [], SkippedWorkerIds: []);

    private readonly ScrubClock time = new();
    private readonly Revisits revisits;

    public RevisitsTests() => revisits = new Revisits(client: null!, time);

    [Fact]
    public void Shards_WithTheFinding_AreDueAfterAMinute_LongestWaitFirst()
    {
        Visit(shardId: 2, first => first.MissesOldVectors = true);
        Visit(shardId: 3, first => first.Findings.Missing.Add("another finding"));
        time.Skip(Revisits.Interval / 2);
        Visit(shardId: 1, first => first.MissesOldVectors = true);
        FindDueIds(NoPause).Should().BeEmpty();

        time.Skip(Revisits.Interval);

        FindDueIds(NoPause).Should().Equal(2, 1);
    }

    [Fact]
    public void Shard_IsNotDueWhileItsCollectionOrAnyOfItsWorkersIsPaused()
    {
        Visit(shardId: 1, first => first.MissesOldVectors = true);
        time.Skip(Revisits.Interval);

        FindDueIds(NoPause with { SkippedCollections = ["docs"] }).Should().BeEmpty();
        FindDueIds(NoPause with { SkippedWorkerIds = [2] }).Should().BeEmpty();
        FindDueIds(NoPause with { SkippedWorkerIds = [3] }).Should().Equal(1);
    }

    [Fact]
    public void Finding_OutlastsAVisitThatCannotReadItsCopy_ButNotOneThatCan()
    {
        Visit(shardId: 1, first => first.MissesOldVectors = true);
        Visit(shardId: 1, first => first.RecordFailure("no answer"));
        time.Skip(Revisits.Interval);
        FindDueIds(NoPause).Should().Equal(1);

        Visit(shardId: 1, _ => { });
        time.Skip(Revisits.Interval);

        FindDueIds(NoPause).Should().BeEmpty();
    }

    private IEnumerable<ulong> FindDueIds(ShardFilter filter) =>
        revisits.FindDue(filter).Select(shard => shard.ShardId);

    private void Visit(ulong shardId, Action<CopyCheck> checkFirstCopy)
    {
        var shard = new ShardCopies { ShardId = shardId, Collection = "docs" };
        shard.Copies.AddRange("oo".Select(CopyKind.Describe));
        CopyCheck[] checks = [.. shard.Copies.Select(copy => new CopyCheck(shardId, copy))];
        checkFirstCopy(checks[0]);
        var outcome = new ShardOutcome(shard, [.. checks.Select(check => check.ToResult())], Differences: []);
        revisits.Update(ScrubReport.Of(dryRun: false, [outcome]));
    }
}
