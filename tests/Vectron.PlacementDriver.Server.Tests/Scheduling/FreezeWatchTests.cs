using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class FreezeWatchTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordedLog<FreezeWatch> log = new();
    private readonly InMemoryReplica replica;

    public FreezeWatchTests()
    {
        replica = new InMemoryReplica(time);
        replica.Carry(new InitializeCluster(new ClusterIdentity(1, new string('5', 32)), ClusterSettings.Default));
    }

    [Fact]
    public void Next_WhileFrozen_LogsOnceAMinuteEvenOnFollowersAndLogsTheEnd()
    {
        replica.Become(status => status with { Role = ReplicaRole.Follower });
        var watch = new FreezeWatch(replica, time, log);
        watch.Next().Should().BeNull();
        log.Lines.Should().BeEmpty();

        replica.Carry(new DeclareRestore("tape 7"));
        PollFor(watch, TimeSpan.FromSeconds(150));

        log.Lines.Should().HaveCount(3, "the watch logs at once and then once a minute")
            .And.OnlyContain(line => line.Level == LogLevel.Error && line.Message.Contains("tape 7", StringComparison.Ordinal));
        log.Lines.Clear();
        replica.Carry(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();
        PollFor(watch, TimeSpan.FromSeconds(150));

        log.Lines.Should().Equal((LogLevel.Information, "The cluster is no longer frozen"));
    }

    [Fact]
    public void Next_BeforeTheNodeHasAppliedItsLog_DoesNotLogAPossiblyOutdatedFreeze()
    {
        replica.Carry(new DeclareRestore("tape 7"));
        var watch = new FreezeWatch(replica, time, log);

        replica.Become(status => status with { WaitingFor = "a leader" });
        PollFor(watch, TimeSpan.FromSeconds(3));
        replica.Become(status => status with { WaitingFor = "", CommitIndex = status.AppliedIndex + 1 });
        PollFor(watch, TimeSpan.FromSeconds(3));

        log.Lines.Should().BeEmpty();
        replica.Become(status => status with { CommitIndex = status.AppliedIndex });
        PollFor(watch, TimeSpan.FromSeconds(3));
        log.Lines.Should().ContainSingle(line => line.Message.Contains("tape 7", StringComparison.Ordinal));
    }

    private void PollFor(FreezeWatch watch, TimeSpan duration)
    {
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += TimeSpan.FromSeconds(1))
        {
            watch.Next().Should().BeNull("the watch only logs and proposes no command");
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
