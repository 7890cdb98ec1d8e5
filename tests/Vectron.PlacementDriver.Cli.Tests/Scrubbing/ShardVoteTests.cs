using Vectron.PlacementDriver.Cli.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <summary>Tests which replicas a scrub blames.</summary>
/// <remarks>
/// Each string has one character for each replica. Among the voters, <c>n</c> is a newcomer, <c>g</c> has a gap or a
/// mark, and <c>o</c> is any other. Older nodes say only whether there is evidence (<c>e</c>) or not (<c>v</c>).
/// In a reading, a digit is a value, <c>-</c> is an absence and <c>?</c> is no answer.
/// A verdict is <c>L</c>acking, <c>S</c>tale, <c>D</c>iffering or <c>.</c> for none.
/// </remarks>
public sealed class ShardVoteTests
{
    [Theory]
    [InlineData("ogg", "1--", "S..")]
    [InlineData("ogg", "-11", "L..")]
    [InlineData("ogg", "122", "S..")]
    [InlineData("ggg", "11-", "..L")]
    [InlineData("ogn", "1--", "DDD")]
    [InlineData("onn", "1--", "DDD")]
    [InlineData("oon", "12-", "DDL")]
    [InlineData("ooo", "12-", "DDD")]
    [InlineData("ooo", "123", "DDD")]
    [InlineData("ooo", "1-?", "DD.")]
    [InlineData("on", "1-", ".L")]
    [InlineData("oo", "1-", "DD")]
    [InlineData("oooo", "11--", "DDDD")]
    [InlineData("oooon", "112--", "..SLL")]
    [InlineData("vvv", "111", "...")]
    [InlineData("vvv", "11-", "..L")]
    [InlineData("vvv", "--1", "..S")]
    [InlineData("vvv", "112", "..S")]
    [InlineData("vvv", "123", "DDD")]
    [InlineData("vvv", "12-", "DDL")]
    [InlineData("vve", "1--", ".LL")]
    [InlineData("vve", "--1", "..S")]
    [InlineData("vve", "122", "DDD")]
    [InlineData("vee", "1--", ".LL")]
    [InlineData("vee", "--1", "DDD")]
    [InlineData("vee", "112", "DDD")]
    [InlineData("eee", "11-", "DDD")]
    [InlineData("vvv", "1-?", "DD.")]
    [InlineData("vve", "1-?", ".L.")]
    [InlineData("vv", "1-", ".L")]
    [InlineData("vv", "12", "DD")]
    [InlineData("vvvvv", "11---", "SS...")]
    [InlineData("vvvvv", "1122-", "DDDDL")]
    [InlineData("vvvvv", "112??", "DDD..")]
    public void OneDifference_AmongEqualVectors_IsDecidedByTheVoters(string voters, string reading, string verdicts)
    {
        var equal = string.Concat(reading.Select(version => version == '?' ? '?' : '1'));

        Describe(Vote(voters, [reading, equal, equal, equal])).Should().Be(verdicts);
    }

    [Theory]
    [InlineData("ooo", "1--", ".LL")]
    [InlineData("ggg", "1--", ".LL")]
    [InlineData("vvv", "1--", ".LL")]
    [InlineData("evv", "1--", "DDD")]
    [InlineData("eee", "1--", ".DD")]
    public void EmptyReplicas_HaveNoVote(string voters, string reading, string verdicts) => Describe(Vote(voters, [reading, reading])).Should().Be(verdicts);

    [Theory]
    [InlineData(null)]
    [InlineData(false)]
    public void NearlyEmptyReplicas_DoNotCondemnTheFullOne_EvenIfTheyFillMostOfTheSample(bool? isNewcomer)
    {
        VectorReading[] readings = [.. Parse(["1--", "1--", "111", "111", "111", "111"])];
        var foundByOthers = readings[2..].Select(reading => reading.Id).ToHashSet();
        HashSet<string>[] found = [[.. readings[..3].Select(reading => reading.Id)], foundByOthers, foundByOthers];

        var vote = new SampleTally(
            [.. found.Select((ids, i) => new Voter(i, true, isNewcomer).WithSample(readings, ids))], readings);

        Describe(vote).Should().Be("DDD");
        vote.Differences.Keys.Should().BeEquivalentTo([(1, 0), (2, 0)]);
    }

    [Fact]
    public void Differences_LeaveOutStaleValues_ButNotVectorsThatOnlyAStaleReplicaHolds()
    {
        var vote = Vote("ooo", ["--1", "112", "111", "111", "111"]);

        vote.Differences.Should().Equal(new Dictionary<(int, int), string> { [(0, 2)] = "0", [(1, 2)] = "0", [(2, 0)] = "1", [(2, 1)] = "1" });
        vote.Findings.Select(findings => (findings.Sampled, findings.HeldPercent)).Should().Equal((4, 100), (4, 100), (4, 60));
    }

    internal static SampleTally Vote(string voters, string[] readings)
    {
        var parsed = Parse(readings).ToArray();
        var allIds = parsed.Select(reading => reading.Id).ToHashSet();
        var replicas = voters.Select((kind, i) =>
            new Voter(i, kind is 'v' or 'o', kind is 'v' or 'e' ? null : kind == 'n').WithSample(parsed, allIds));
        return new SampleTally([.. replicas], parsed);
    }

    private static IEnumerable<VectorReading> Parse(string[] readings) => readings.Select((reading, id) => new VectorReading(
        $"{id}", [.. reading.Select(version => version switch { '-' => VectorReading.Absent, '?' => VectorReading.Unknown, _ => version - '0' })]));

    private static string Describe(SampleTally vote) => string.Concat(vote.Findings.Select(findings =>
        findings.Missing.Count > 0 ? 'L' : findings.Stale.Count > 0 ? 'S' : findings.Differing.Count > 0 ? 'D' : '.'));
}
