using System.Collections.Concurrent;
using Vectron.PlacementDriver.Cli.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <summary>Tests the vote against every history of a vector, beside other vectors that no fault has touched.</summary>
/// <remarks>
/// A reading has a character for each replica: a digit for a value, <c>-</c> for an absence, <c>n</c> for a newcomer's
/// absence, <c>e</c> for an empty copy, which may have lost its store, and <c>?</c> for a lost or silent one.
/// In this file, a newcomer starts empty. It stands for any copy with evidence, so the vote is not told that it is new.
/// </remarks>
public sealed partial class ShardVoteModelTests
{
    // Vectors from before the first replacement, which newcomers lack, and from after the last, which all hold.
    private static readonly (int Old, int New)[] Backgrounds = [(0, 0), (0, 2), (5, 2)];

    private static readonly ConcurrentDictionary<(int Replicas, bool Fills), VectorHistory[]> Histories = [];

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public void Vote_BlamesTheCopiesThatAreWrongInEveryHistoryWithTheSameReadings(int replicas)
    {
        var mistakes =
            from background in Backgrounds
            from silent in Enumerable.Range(0, (replicas / 2) + 1)
            from alike in GroupByReading(replicas, silent, hasOtherVectors: background.New > 0)
            let blamed = Vote(alike.Key, background)
            from i in Enumerable.Range(0, replicas - silent)
            where !IsEmptyAndMayBeRight(alike, i)
            where blamed[i] != ShouldBlame(alike, i, background.Old > 0)
            select $"{alike.Key} beside {background}: replica {i} is {(blamed[i] ? "blamed" : "spared")}";

        mistakes.Should().BeEmpty();
    }

    // An empty copy is right if the holders missed the delete of every vector. But a lost store reads the same.
    [Theory]
    [InlineData(3, "1ee")]
    [InlineData(5, "11eee 12eee 1eeee")]
    public void Vote_AsAnException_BlamesEmptyCopiesThatMayBeRight(int replicas, string expected)
    {
        var exceptions =
            from alike in GroupByReading(replicas, silent: 0, hasOtherVectors: false)
            let blamed = Vote(alike.Key, background: (0, 0))
            where Enumerable.Range(0, replicas).Any(i => blamed[i] && IsEmptyAndMayBeRight(alike, i))
            select Sort(alike.Key.Reading);

        exceptions.Distinct().Should().BeEquivalentTo(expected.Split(' '));
    }

    // An 'e' or a '?' leaves the same questions open as an 'n'.
    [Theory]
    [InlineData(3, "1-n 12n 1nn")]
    [InlineData(5, "1--nn 1-nnn 11--n 11-nn 1122n 112nn 11nnn 12-nn 123nn 12nnn 1nnnn")]
    public void Readings_InWhichACopyMayBeRightOrWrong_AreThese(int replicas, string expected) =>
        GroupByReading(replicas, silent: 0, hasOtherVectors: true)
            .Where(alike => alike.DistinctBy(history => history.Truth).Count() > 1)
            .Select(alike => Sort(alike.Key.Reading))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Should().Equal(expected.Split(' '));

    private static bool IsEmptyAndMayBeRight(IGrouping<View, VectorHistory> alike, int copy) =>
        alike.Key.Reading[copy] == 'e' && alike.Any(history => history.Truth == '-');

    private static bool ShouldBlame(IGrouping<View, VectorHistory> alike, int copy, bool hasOldVectors)
    {
        var (view, reading) = (alike.Key, alike.Key.Reading);

        // Newcomers alone do not condemn a copy that holds far more than they do, even for an old value.
        var isSpared = hasOldVectors && char.IsDigit(reading[copy]) && !view.IsNewcomer(copy)
            && !reading.Where((answer, i) => answer != reading[copy] && answer != '?' && !view.IsNewcomer(i)).Any();
        return !isSpared && alike.All(history => history.Values[copy] != history.Truth);
    }

    // The order of replicas does not matter, so it is enough to test the views that begin with the newcomers.
    private static IEnumerable<IGrouping<View, VectorHistory>> GroupByReading(
        int replicas, int silent, bool hasOtherVectors, bool fillsNewcomers = false) => Histories
        .GetOrAdd((replicas, fillsNewcomers), key => [.. VectorHistory.Explore(key.Replicas, key.Fills)])
        .GroupBy(history => View.Of(history, replicas - silent, hasOtherVectors))
        .Where(alike => int.IsPow2(alike.Key.Newcomers + 1) && alike.Key.Reading.Any(char.IsDigit));

    private static bool[] Vote(View view, (int Old, int New) background, char newcomerKind = 'e')
    {
        string Fill(bool isOld) => string.Concat(
            view.Reading.Select((answer, i) => answer == '?' ? '?' : isOld && view.IsNewcomer(i) ? '-' : '1'));
        var tally = ShardVoteTests.Vote(
            string.Concat(view.Reading.Select((_, i) => view.IsNewcomer(i) ? newcomerKind : 'o')),
            [
                view.Reading.Replace('n', '-').Replace('e', '-'),
                .. Enumerable.Repeat(Fill(isOld: true), background.Old),
                .. Enumerable.Repeat(Fill(isOld: false), background.New),
            ]);
        return [.. tally.Findings.Select(IsBlamed)];
    }

    private static bool IsBlamed(CopyFindings findings) => findings.Missing.Concat(findings.Stale).Contains("0");

    private static string Sort(string reading) => string.Concat(reading.Where(char.IsDigit)
        .CountBy(value => value)
        .OrderByDescending(value => value.Value)
        .SelectMany((value, i) => new string((char)('1' + i), value.Value))
        .Concat(reading.Where(answer => !char.IsDigit(answer)).Order()));

    /// <summary>What a scrub can see of a history.</summary>
    private sealed record View(string Reading, int Newcomers)
    {
        public static View Of(VectorHistory history, int answering, bool hasOtherVectors)
        {
            var reading = history.Values.Select((value, i) => i >= answering ? '?'
                : value != '-' ? value
                : !hasOtherVectors ? 'e'
                : history.IsNewcomer(i) ? 'n'
                : '-').ToArray();
            var visible = reading.Select((answer, i) => answer is '?' or 'e' ? 0 : 1 << i).Sum();
            return new(new string(reading), history.Newcomers & visible);
        }

        public bool IsNewcomer(int replica) => (Newcomers & (1 << replica)) != 0;
    }
}
