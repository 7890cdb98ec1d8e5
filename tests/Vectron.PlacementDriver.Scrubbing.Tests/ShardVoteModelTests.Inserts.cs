namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <content>Whole shards that get only inserts, with imports, refills and writes that are lost at a stop.</content>
public sealed partial class ShardVoteModelTests
{
    [Fact]
    public void InsertsOnly_WithImportsReplacementsAndRefills_NoCompleteCopyIsMarked()
    {
        var shards = InsertOnlyShard.Explore(faults: _ => []);

        shards.Should().Contain(new InsertOnlyShard("1-- 111 111", "oee"), "late copies lack the first inserts");
        shards.Should().Contain(new InsertOnlyShard("111 111 1--", "ooe"), "a refill repeats what its donor lacks");
        shards.Where(shard => shard.ScrubMarksACompleteCopy()).Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void InsertsOnly_WithWritesLostAtStops_OnlyTwoCopiesWithoutEvidenceOutvoteACompleteOne() =>
        ShouldMarkCompleteCopiesOnlyAsStated(shard => InsertOnlyShard.Replicas.Select(shard.LoseLastInsert));

    [Fact]
    [Trait("Category", "Long")]
    public void InsertsOnly_WithHastyRefills_OnlyTwoCopiesWithoutEvidenceOutvoteACompleteOne() =>
        ShouldMarkCompleteCopiesOnlyAsStated(shard =>
            from donor in InsertOnlyShard.Replicas
            from target in InsertOnlyShard.Replicas
            where target != donor
            select shard.LoseLastInsert(donor).Refill(target, donor));

    private static void ShouldMarkCompleteCopiesOnlyAsStated(Func<InsertOnlyShard, IEnumerable<InsertOnlyShard>> faults)
    {
        var exceptions = InsertOnlyShard.Explore(faults).Where(shard => shard.ScrubMarksACompleteCopy()).ToList();

        exceptions.Should().NotBeEmpty("the manual states this price");
        exceptions.Where(shard => !DoTwoWithoutEvidenceLackTheSameInsert(shard)).Should().BeEmpty();
    }

    private static bool DoTwoWithoutEvidenceLackTheSameInsert(InsertOnlyShard shard) => shard.Readings.Any(reading =>
        InsertOnlyShard.Replicas.Count(replica => reading[replica] == '-' && !shard.HasEvidence(replica)) == 2);
}
