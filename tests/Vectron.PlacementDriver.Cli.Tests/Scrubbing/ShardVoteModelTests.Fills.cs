namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <content>Newcomers that are filled from another copy, which may have missed updates or deletes.</content>
/// <remarks>A case is written as its voters and its reading, such as "noo 113".</remarks>
public sealed partial class ShardVoteModelTests
{
    [Fact]
    public void FilledNewcomers_AmongThreeCopies_OutvoteNoCompleteCopyThatMayBeRight() =>
        FindBlamedThatMayBeRight(replicas: 3).Should().BeEmpty();

    [Fact]
    [Trait("Category", "Long")]
    public void FilledNewcomers_AmongFiveCopies_OutvoteNoCompleteCopyThatMayBeRight() =>
        FindBlamedThatMayBeRight(replicas: 5).Should().BeEmpty();

    // The first voter repeats the second, which missed an update or a delete.
    [Fact]
    public void FilledCopy_ThatIsNotKnownAsANewcomer_OutvotesTheRightCopy() =>
        FindBlamedThatMayBeRight(replicas: 3, newcomerKind: 'e')
            .Should().Contain(["noo 113", "noo 11-"]);

    // The complete copy has missed an update or a delete unnoticed, or two newcomers repeat a missed delete.
    [Fact]
    public void FilledNewcomers_AsAnException_OutvoteAnotherNewcomerThatMayBeRight() =>
        FindBlamedThatMayBeRight(replicas: 3, isNewcomer: true).Distinct().Should().BeEquivalentTo(
            "nno 121", "nno 122", "nno 1n1", "nno n22", "nnn 11n", "nnn 1n1", "nnn n22");

    [Fact]
    public void FilledNewcomers_SpareNoCopyThatIsWrongInEveryHistoryWithTheSameReading()
    {
        var spared =
            from alike in GroupByReading(replicas: 3, silent: 0, hasOtherVectors: true, fillsNewcomers: true)
            let blamed = Vote(alike.Key, background: (0, 2), newcomerKind: 'n')
            where Enumerable.Range(0, 3).Any(i => !blamed[i] && !MayBeRight(alike, i))
            select alike.Key.Reading;

        spared.Should().BeEmpty();
    }

    private static IEnumerable<string> FindBlamedThatMayBeRight(
        int replicas, bool isNewcomer = false, char newcomerKind = 'n') =>
        from background in Backgrounds.Where(background => background.New > 0)
        from silent in Enumerable.Range(0, (replicas / 2) + 1)
        from alike in GroupByReading(replicas, silent, hasOtherVectors: true, fillsNewcomers: true)
        let blamed = Vote(alike.Key, background, newcomerKind)
        from i in Enumerable.Range(0, replicas - silent)
        where alike.Key.IsNewcomer(i) == isNewcomer && blamed[i] && MayBeRight(alike, i)
        let voters = string.Concat(Enumerable.Range(0, replicas).Select(j => alike.Key.IsNewcomer(j) ? 'n' : 'o'))
        select $"{voters} {alike.Key.Reading}";

    private static bool MayBeRight(IEnumerable<VectorHistory> alike, int copy) =>
        alike.Any(history => history.Values[copy] == history.Truth);
}
