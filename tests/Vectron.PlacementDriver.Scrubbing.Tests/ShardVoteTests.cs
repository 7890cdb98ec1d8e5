namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests which replicas a scrub blames.</summary>
/// <remarks>
/// Each string has one character for each replica. A voter is written as its <see cref="CopyKind"/>.
/// In a reading, a digit is a value, <c>-</c> is an absence and <c>?</c> is no answer.
/// A verdict is <c>L</c>acking, <c>S</c>tale, <c>D</c>iffering or <c>.</c> for none.
/// </remarks>
public sealed class ShardVoteTests
{
    [Theory]
    [InlineData("ooo", "111", "...")]
    [InlineData("ooo", "11-", "..L")]
    [InlineData("ooo", "--1", "..S")]
    [InlineData("ooo", "112", "..S")]
    [InlineData("ooo", "12-", "DDD")]
    [InlineData("ooo", "123", "DDD")]
    [InlineData("ooo", "1-?", "DD.")]
    [InlineData("ooe", "1--", "DDD")]
    [InlineData("ooe", "--1", "..S")]
    [InlineData("ooe", "12-", "DDL")]
    [InlineData("ooe", "122", "S..")]
    [InlineData("ooe", "1-?", "DD.")]
    [InlineData("oee", "1--", "DDD")]
    [InlineData("oee", "--1", "DDD")]
    [InlineData("oee", "-11", "L..")]
    [InlineData("oee", "122", "S..")]
    [InlineData("OEN", "122", "DDD")]
    [InlineData("OEN", "-11", "DDD")]
    [InlineData("OON", "122", "DDD")]
    [InlineData("OEN", "121", "DDD")]
    [InlineData("OEN", "123", "DDD")]
    [InlineData("EEN", "122", "DDD")]
    [InlineData("EEN", "-11", "DDD")]
    [InlineData("NNN", "11-", "DDD")]
    [InlineData("oon", "122", "S..")]
    [InlineData("oon", "-11", "L..")]
    [InlineData("oen", "122", "S..")]
    [InlineData("een", "122", "S..")]
    [InlineData("ooN", "122", "S..")]
    [InlineData("nnn", "11-", "..L")]
    [InlineData("OOON", "1211", ".S..")]
    [InlineData("OOON", "1212", ".S.S")]
    [InlineData("OOON", "121?", ".S..")]
    [InlineData("OOEN", "1122", "..SS")]
    [InlineData("on", "1-", "DD")]
    [InlineData("eee", "11-", "..L")]
    [InlineData("eee", "1--", "DDD")]
    [InlineData("oo", "1-", "DD")]
    [InlineData("oe", "1-", "DD")]
    [InlineData("oo", "12", "DD")]
    [InlineData("oooo", "11--", "DDDD")]
    [InlineData("ooooo", "11---", "SS...")]
    [InlineData("ooooe", "11---", "DDDDD")]
    [InlineData("ooooe", "112--", "..SLL")]
    [InlineData("ooooo", "1122-", "DDDDD")]
    [InlineData("ooooo", "112??", "DDD..")]
    public void OneDifference_AmongEqualVectors_IsDecidedByTheVoters(string voters, string reading, string verdicts)
    {
        var equal = string.Concat(reading.Select(version => version == '?' ? '?' : '1'));

        Describe(Vote(voters, [reading, equal, equal, equal])).Should().Be(verdicts);
    }

    [Theory]
    [InlineData("ooo", "1--", ".LL")]
    [InlineData("eoo", "1--", ".LL")]
    [InlineData("eee", "1--", ".LL")]
    [InlineData("oe", "1-", ".L")]
    public void EmptyReplicas_HaveNoVote(string voters, string reading, string verdicts) => Describe(Vote(voters, [reading, reading])).Should().Be(verdicts);

    [Fact]
    public void NearlyEmptyReplicas_DoNotCondemnTheFullOne_EvenIfTheyFillMostOfTheSample()
    {
        VectorReading[] readings = [.. Parse(["1--", "1--", "111", "111", "111", "111"])];
        var foundByOthers = readings[2..].Select(reading => reading.Id).ToHashSet();
        HashSet<string>[] found = [[.. readings[..3].Select(reading => reading.Id)], foundByOthers, foundByOthers];

        var vote = new SampleTally(
            [.. found.Select((ids, i) => new Voter(i, CopyKind.Describe('o', i), readings, ids))], readings);

        Describe(vote).Should().Be("DDD");
        vote.ExampleIdByPair.Keys.Should().BeEquivalentTo([(1, 0), (2, 0)]);
    }

    [Fact]
    public void Differences_LeaveOutStaleValues_ButNotVectorsThatOnlyAStaleReplicaHolds()
    {
        var vote = Vote("ooo", ["--1", "112", "111", "111", "111"]);

        vote.ExampleIdByPair.Should().Equal(
            new Dictionary<(int, int), string> { [(0, 2)] = "0", [(1, 2)] = "0", [(2, 0)] = "1", [(2, 1)] = "1" });
        vote.Findings.Select(findings => (findings.Sampled, findings.HeldPercent)).Should().Equal((4, 100), (4, 100), (4, 60));
    }

    [Fact]
    public void HeldPercent_CountsOnlyTheHoldersOwnSample()
    {
        VectorReading[] readings = [.. Parse(["1--", "1--", "111", "-11", "-11", "-11", "-11"])];
        HashSet<string>[] found = [["0", "1", "2"], ["2", "3", "4", "5"], []];

        var vote = new SampleTally(
            [.. found.Select((ids, i) => new Voter(i, CopyKind.Describe('e', i), readings, ids))], readings);

        vote.FindHeldPercent(other: 1, holder: 0).Should().Be(33);
        vote.FindHeldPercent(other: 0, holder: 1).Should().Be(25);
        vote.FindHeldPercent(other: 2, holder: 1).Should().Be(100);
        vote.FindHeldPercent(other: 0, holder: 2).Should().BeNull();
    }

    internal static SampleTally Vote(string voters, string[] readings)
    {
        var parsed = Parse(readings).ToArray();
        var allIds = parsed.Select(reading => reading.Id).ToHashSet();
        var replicas = voters.Select((kind, i) => new Voter(i, CopyKind.Describe(kind, i), parsed, allIds));
        return new SampleTally([.. replicas], parsed);
    }

    private static IEnumerable<VectorReading> Parse(string[] readings) => readings.Select((reading, id) => new VectorReading(
        $"{id}", [.. reading.Select(version => version switch { '-' => VectorReading.Absent, '?' => VectorReading.Unknown, _ => version - '0' })]));

    private static string Describe(SampleTally vote) => string.Concat(vote.Findings.Select(findings =>
        findings.Missing.Count > 0 ? 'L' : findings.Stale.Count > 0 ? 'S' : findings.Differing.Count > 0 ? 'D' : '.'));
}
