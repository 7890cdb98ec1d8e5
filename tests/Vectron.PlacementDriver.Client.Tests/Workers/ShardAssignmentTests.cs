using Vectron.PlacementDriver.Client.Workers;

namespace Vectron.PlacementDriver.Client.Tests.Workers;

public sealed class ShardAssignmentTests
{
    private const ulong WorkerId = 7;

    [Fact]
    public void Read_TakesTheLearnerAndThePreferredLeader()
    {
        var shard = Read("""[{"shard_info":{"preferred_leader":4294967299},"learner":18446744073709551615}]""");

        (shard.LearnerId, shard.PreferredLeaderId).Should().Be((ulong.MaxValue, 4294967299));
    }

    [Theory]
    [InlineData("\"learner\":7", "1", true, false)] // The newcomer's first list, or its removal.
    [InlineData("\"learner\":7", "1,7", true, false)]
    [InlineData("\"learner\":null", "1,7", false, false)] // Promoted.
    [InlineData("\"learner\":3", "1,3,7", false, false)]
    [InlineData("\"bootstrap\":false", "1", false, true)] // The id of a cancelled move is used for a voter.
    [InlineData("\"node_id\":4294967303,\"learner\":4294967303", "1", true, false)]
    [InlineData("\"node_id\":4294967303,\"learner\":7", "1,7", false, true)]
    public void Mark_FollowsTheList(string fields, string replicas, bool isLearner, bool mustUnmark)
    {
        var shard = Read($$"""[{"shard_info":{"replicas":[{{replicas}}]},{{fields}} }]""");

        (shard.IsLearner, shard.MustDeleteLearnerMark).Should().Be((isLearner, mustUnmark));
    }

    [Fact]
    public void Read_TakesTheOrigins() =>
        Read("""[{"shard_info":{"origins":[3,18446744073709551615]}}]""").Origins.Should().Equal(3, ulong.MaxValue);

    [Theory]
    [InlineData("", false, false, true)]
    [InlineData("\"origins\":[1]", false, false, false)]
    [InlineData("\"sealed\":true", true, false, true)]
    [InlineData("\"sealed\":true,\"retiring\":true", true, true, false)] // Replaced.
    [InlineData("\"origins\":[1],\"retiring\":true", false, true, false)] // Called off.
    [InlineData("\"retiring\":true", false, true, false)] // Deleted.
    public void RoleInASplit_FollowsTheList(string fields, bool isSealed, bool isRetiring, bool isSearched)
    {
        var shard = Read($$"""[{"shard_info":{ {{fields}} } }]""");

        (shard.IsSealed, shard.IsRetiring, shard.IsSearchedByName).Should().Be((isSealed, isRetiring, isSearched));
    }

    private static ShardAssignment Read(string json) => AssignmentsReader.Read(json, WorkerId).Single();
}
