using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Planning.Tests.Restoring;

/// <summary>What the driver concludes about workers after an hour-old backup was restored.</summary>
public sealed class RestoredHealthTests
{
    private const string Dropped = "*running workers lack the shards of 'gone'. A restore cannot bring back*";

    private readonly TestCluster cluster = RestoreSteps.CreateCluster();

    public RestoredHealthTests()
    {
        var old = TestCluster.WithWorkers(3);
        old.CreateCollection("docs").IsAccepted.Should().BeTrue();
        old.CreateCollection("gone").IsAccepted.Should().BeTrue();
        old.ReportLeaders();
        cluster.UnixMs = old.UnixMs + TimeSpan.MillisecondsPerHour;
        cluster.Restore(old.Current with { Identity = RestoreSteps.NewIdentity }).IsAccepted.Should().BeTrue();
    }

    private IEnumerable<string> Advice => HealthReport.Of(cluster.Current).Findings.Select(finding => finding.Advice);

    [Fact]
    public void Silence_CountsFromTheRestore()
    {
        var state = cluster.Current;
        var timeoutUnixMs = state.Freeze!.SinceUnixMs + state.Settings.UnhealthyAfterMs;

        LivenessCheck.FindSuspect(state, state.ClockUnixMs, listeningSinceUnixMs: 0).Should().BeEmpty();
        LivenessCheck.FindSilent(state, timeoutUnixMs - 1, listeningSinceUnixMs: 0).Should().BeEmpty();
        LivenessCheck.FindSilent(state, timeoutUnixMs, listeningSinceUnixMs: 0).Should().HaveCount(3);
        LivenessCheck.FindDown(state, timeoutUnixMs, listeningSinceUnixMs: 0).Should().BeEmpty();
    }

    [Fact]
    public void DeletedCollection_IsNamedDuringAndAfterTheFreeze()
    {
        Report(GetShardIds("docs"));
        FindAdvice("frozen").Should().Match(Dropped);

        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        cluster.UnixMs += TimeSpan.MillisecondsPerMinute;
        cluster.Register(1);
        Report(GetShardIds("docs"));

        FindAdvice("shards-no-majority").Should().Match(Dropped).And.NotContain("missing workers");
    }

    [Fact]
    public void DeletedCollections_OfWhichTheWorkersKeepOneShard_AreNamed()
    {
        Report(GetShardIds("gone")[..1]);

        FindAdvice("frozen").Should().Match("*lack the shards of 'docs' and 1 other collection.*");
    }

    [Fact]
    public void WorkersThatRestartedDuringTheFreeze_SayNothingAboutCollections()
    {
        cluster.UnixMs += TimeSpan.MillisecondsPerSecond;
        Array.ForEach([1, 2, 3], number => cluster.Register(number));

        Report([]);

        Advice.Should().ContainMatch("*have restarted*").And.NotContainMatch("*cannot bring back*");
    }

    [Fact]
    public void CollectionThatHasRunSinceTheRestore_IsNotCalledDeleted()
    {
        Report([.. cluster.Current.Shards.Keys]);
        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        cluster.UnixMs += TimeSpan.MillisecondsPerMinute;

        Report(GetShardIds("docs"));

        FindAdvice("shards-no-majority").Should().NotContain("cannot bring back");
    }

    private string FindAdvice(string check) =>
        HealthReport.Of(cluster.Current).Findings.Single(finding => finding.CheckName == check).Advice;

    private ulong[] GetShardIds(string collection) => [.. cluster.Current.Collections[collection].Routes.ShardIds];

    private void Report(ulong[] shardIds)
    {
        foreach (var workerId in cluster.Current.Workers.Keys)
        {
            var heartbeat = TestCluster.Heartbeat(workerId) with
            {
                RunningShards = [.. shardIds],
                Leaders = [.. shardIds.Select(id => new ShardLeaderReport(id, cluster.Shard(id).LeaderId))],
            };
            cluster.Apply(heartbeat).IsAccepted.Should().BeTrue();
        }
    }
}
