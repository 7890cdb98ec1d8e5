using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Client.Tests.Workers;

public sealed class HeartbeatPaceTests
{
    private const ulong Shard = 2;

    private readonly SettableTimeProvider time = new(DateTimeOffset.FromUnixTimeSeconds(1_000));
    private HeartbeatPace pace;

    public HeartbeatPaceTests() => pace = new HeartbeatPace(time, TimeSpan.FromSeconds(5));

    [Fact]
    public void ChangedList_HurriesForFifteenSeconds_AndTheSameListDoesNotProlongThat()
    {
        var pauses = Enumerable.Range(0, 17).Select(_ => Beat(list: "a")).ToList();

        pauses.Should().Equal([.. Enumerable.Repeat(1.0, 15), 5, 5]);
        Beat(list: "b").Should().Be(1);
    }

    [Theory]
    [InlineData(1, 1, 1, 5)]
    [InlineData(1, 1, 0, 5)]
    [InlineData(1, 0, 1, 5)]
    [InlineData(1, 1, 3, 1)]
    [InlineData(1, 0, 3, 1)]
    [InlineData(0, 0, 3, 1)]
    public void Leader_HurriesOnlyIfItIsAnother(ulong first, ulong second, ulong third, double pause) =>
        new[] { first, second, third }.Select(leader => Beat(Led(leader))).ToList().Should().Equal(5, 5, pause);

    [Theory]
    [InlineData(new ulong[] { 2, 1 }, new ulong[] { 3 }, 5)]
    [InlineData(new ulong[] { 1 }, new ulong[] { 3 }, 1)]
    [InlineData(new ulong[] { 1, 2 }, new ulong[0], 1)]
    [InlineData(new ulong[] { 1, 2, 3 }, new ulong[0], 1)]
    public void Members_HurryOnlyIfTheyDifferFromTheLastReport(ulong[] voters, ulong[] learners, double pause)
    {
        double[] pauses = [Beat(WithMembers([1, 2], [3])), Beat(Led(1)), Beat(WithMembers(voters, learners))];

        pauses.Should().Equal(5, 5, pause);
    }

    [Fact]
    public void StoppedShard_IsForgotten()
    {
        double[] pauses = [Beat(Led(1)), Beat(), Beat(Led(3))];

        pauses.Should().Equal(5, 5, 5);
    }

    [Fact]
    public void SearchOnlyWorker_NeverHurries()
    {
        pace.IsSearchOnly = true;

        double[] pauses = [Beat(Led(1), list: "a"), Beat(Led(3), list: "b")];

        pauses.Should().Equal(5, 5);
    }

    [Fact]
    public void Hurrying_IsNeverSlowerThanTheInterval()
    {
        pace = new HeartbeatPace(time, TimeSpan.FromSeconds(0.25));

        Beat(list: "a").Should().Be(0.25);
    }

    [Fact]
    public void Hurrying_AfterASlowReport_WaitsForAnotherTimestamp()
    {
        var startedAt = time.GetTimestamp();
        time.Advance(TimeSpan.FromSeconds(1.25));

        pace.NoteHeartbeat(new HeartbeatRequest { Timestamp = time.GetUtcNow().ToUnixTimeSeconds() }, startedAt);
        pace.NoteList("a");

        pace.GetRemaining().Should().Be(TimeSpan.FromSeconds(0.75));
    }

    private static HeartbeatRequest Led(ulong leader) => new()
    {
        RunningShards = { Shard },
        ShardLeaderInfo = { new ShardLeaderInfo { ShardId = Shard, LeaderId = leader } },
    };

    private static HeartbeatRequest WithMembers(ulong[] voters, ulong[] learners)
    {
        var heartbeat = Led(1);
        heartbeat.ShardMembership.Add(
            new ShardMembershipInfo { ShardId = Shard, NodeIds = { voters }, LearnerIds = { learners } });
        return heartbeat;
    }

    // Sends a heartbeat, and returns the seconds that pass until the next one.
    private double Beat(HeartbeatRequest? heartbeat = null, string? list = null)
    {
        heartbeat ??= new HeartbeatRequest();
        heartbeat.Timestamp = time.GetUtcNow().ToUnixTimeSeconds();
        pace.NoteHeartbeat(heartbeat, time.GetTimestamp());
        if (list is not null)
        {
            pace.NoteList(list);
        }

        var pause = pace.GetRemaining();
        time.Advance(pause);
        return pause.TotalSeconds;
    }
}
