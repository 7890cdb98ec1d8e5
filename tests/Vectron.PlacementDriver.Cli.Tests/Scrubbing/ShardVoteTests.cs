using Vectron.PlacementDriver.Cli.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <summary>Tests which replicas a scrub blames.</summary>
/// <remarks>
/// Each string has one character for each replica. Among the voters, <c>v</c> has no evidence against it and <c>e</c> has. In a
/// reading, a digit is a value, <c>-</c> is an absence and <c>?</c> is no answer. A verdict is <c>L</c>acking, <c>S</c>tale,
/// <c>D</c>iffering or <c>.</c> for none.
/// </remarks>
public sealed class ShardVoteTests
{
    [Theory]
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
    [InlineData("vvv", "1--", ".LL")]
    [InlineData("evv", "1--", "DDD")]
    [InlineData("eee", "1--", ".DD")]
    public void EmptyReplicas_HaveNoVote(string voters, string reading, string verdicts) => Describe(Vote(voters, [reading, reading])).Should().Be(verdicts);

    [Fact]
    public void NearlyEmptyReplicas_DoNotCondemnTheFullOne_EvenIfTheyFillMostOfTheSample()
    {
        VectorReading[] readings = [.. Parse(["1--", "1--", "111", "111", "111", "111"])];
        var foundByOthers = readings[2..].Select(reading => reading.Id).ToHashSet();

        var vote = new ShardVote([new(true, readings[..3].Select(reading => reading.Id).ToHashSet()), new(true, foundByOthers), new(true, foundByOthers)], readings);

        Describe(vote).Should().Be("DDD");
        vote.Differences.Keys.Should().BeEquivalentTo([(1, 0), (2, 0)]);
    }

    [Fact]
    public void Differences_LeaveOutStaleValues_ButNotVectorsThatOnlyAStaleReplicaHolds()
    {
        var vote = Vote("vvv", ["--1", "112", "111", "111", "111"]);

        vote.Differences.Should().Equal(new Dictionary<(int, int), string> { [(0, 2)] = "0", [(1, 2)] = "0", [(2, 0)] = "1", [(2, 1)] = "1" });
        vote.Findings.Select(findings => (findings.Sampled, findings.HeldPercent)).Should().Equal((4, 100), (4, 100), (4, 60));
    }

    private static ShardVote Vote(string voters, string[] readings)
    {
        var parsed = Parse(readings).ToArray();
        return new ShardVote(
            [.. voters.Select((voter, i) => new ShardVote.Participant(voter == 'v', parsed.Where(reading => reading.IsHeldBy(i)).Select(reading => reading.Id).ToHashSet()))],
            parsed);
    }

    private static IEnumerable<VectorReading> Parse(string[] readings) => readings.Select((reading, id) => new VectorReading(
        $"{id}", [.. reading.Select(version => version switch { '-' => VectorReading.Absent, '?' => VectorReading.Unknown, _ => version - '0' })]));

    private static string Describe(ShardVote vote) => string.Concat(vote.Findings.Select(findings =>
        findings.Missing.Count > 0 ? 'L' : findings.Stale.Count > 0 ? 'S' : findings.Differing.Count > 0 ? 'D' : '.'));
}
