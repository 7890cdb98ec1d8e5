using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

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

    [Fact]
    public void Finding_ThatTheDriverCannotTake_CausesNoRevisit()
    {
        Visit(shardId: 1, first => first.MissesOldVectors = true, sampled: 0);
        time.Skip(Revisits.Interval);

        FindDueIds(NoPause).Should().BeEmpty();
    }

    [Fact]
    public void Shard_IsVisitedOnlyIfItIsDue_AndTheDriverHasLostItsFinding()
    {
        for (ulong id = 1; id <= 5; id++)
        {
            Visit(id, first => first.MissesOldVectors = true);
        }

        time.Skip(Revisits.Interval);
        ShardCopies[] listed = [Describe(1, isPoor: true), Describe(2), Describe(4, isPoor: true), Describe(5)];

        var erased = revisits.FindErased(dueIds: [1, 2, 3], listed);

        erased.Select(shard => shard.ShardId).Should().Equal(2);
        FindDueIds(NoPause).Should().Equal([2, 5], "shard 3 is gone, and the driver still has the other findings");
        time.Skip(Revisits.Interval);
        FindDueIds(NoPause).Should().Equal(2, 5, 1, 4);
    }

    private static ShardCopies Describe(ulong shardId, bool isPoor = false) => new()
    {
        ShardId = shardId,
        Collection = "docs",
        Copies = { new CopyDescription { WorkerId = 1, PoorIndex = isPoor }, new CopyDescription { WorkerId = 2 } },
    };

    private IEnumerable<ulong> FindDueIds(ShardFilter filter) =>
        revisits.FindDue(filter).Select(shard => shard.ShardId);

    private void Visit(ulong shardId, Action<CopyCheck> checkFirstCopy, int sampled = 1)
    {
        var shard = Describe(shardId);
        CopyCheck[] checks = [.. shard.Copies.Select(copy => new CopyCheck(shardId, copy))];
        Array.ForEach(checks, check => check.Findings.Sampled = sampled);
        checkFirstCopy(checks[0]);
        var outcome = new ShardOutcome(shard, [.. checks.Select(check => check.ToResult())], Differences: []);
        revisits.Update(ScrubOutcome.Of(dryRun: false, [outcome]));
    }
}
