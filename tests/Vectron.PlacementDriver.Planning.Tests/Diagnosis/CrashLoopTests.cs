using System.Globalization;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Worker 1 registers, sends one heartbeat, and crashes when it starts its shards.</summary>
public sealed partial class CrashLoopTests
{
    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    [InlineData(40)]
    [InlineData(55)]
    public void Countdown_ComesTrue_HoweverOftenTheWorkerRestarts(int restartSeconds)
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        Restart(fleet, times: 2, restartSeconds: 5);
        List<long> promisedUnixMs = [];

        while (fleet.State.MovingShards.IsEmpty && promisedUnixMs.Count < 100)
        {
            promisedUnixMs.Add(fleet.Cluster.UnixMs + ReadCountdownMs(fleet));
            for (var elapsed = 5; elapsed <= restartSeconds && fleet.State.MovingShards.IsEmpty; elapsed += 5)
            {
                fleet.Workers.RunFor(5_000);
                if (elapsed == restartSeconds)
                {
                    StartAndCrash(fleet);
                    fleet.Workers.RunScheduledTasks();
                }
            }
        }

        fleet.State.MovingShards.Should().NotBeEmpty();
        promisedUnixMs.Should().NotBeEmpty().And.OnlyContain(promised => promised >= fleet.Cluster.UnixMs);
        promisedUnixMs.Max().Should().BeLessThan(promisedUnixMs.Min() + Fleet.MinuteMs, "only the rounding differs");
    }

    [Fact]
    public void Countdown_AfterOneRestart_IsTheOrdinaryOne()
    {
        var fleet = new Fleet("a a a a").CreateCollection();

        Restart(fleet, times: 1, restartSeconds: 5);

        GetOutlook(fleet).Should().EndWith("Unless it returns, repair starts in 55 s.");
    }

    [Fact]
    public void Finding_NamesAnEmptyDiskAsAPossibleCause()
    {
        var fleet = Restart(new Fleet("a a a").CreateCollection(), times: 3, restartSeconds: 5);

        fleet.State.GetFinding("worker-unsteady")!.Advice.Should().Contain("empty disk")
            .And.Contain("Only if its disk is gone, run 'vectron-pd worker disk-lost 1'");
    }

    private static Fleet Restart(Fleet fleet, int times, int restartSeconds)
    {
        for (var i = 0; i < times; i++)
        {
            StartAndCrash(fleet);
            fleet.Workers.RunFor(restartSeconds * 1_000L);
        }

        return fleet;
    }

    private static void StartAndCrash(Fleet fleet)
    {
        fleet.StopWorkers(1);
        fleet.Workers.Restart(1);
        fleet.Cluster.SendHeartbeat(1);
    }

    private static string GetOutlook(Fleet fleet) => fleet.State.GetFinding("shards-under-replicated")!.Outlook;

    private static long ReadCountdownMs(Fleet fleet)
    {
        var outlook = GetOutlook(fleet);
        outlook.Should().MatchRegex(Countdown());
        var groups = Countdown().Match(outlook).Groups;
        var unitMs = groups[2].Value == "s" ? 1_000 : Fleet.MinuteMs;
        return long.Parse(groups[1].Value, CultureInfo.InvariantCulture) * unitMs;
    }

    [GeneratedRegex(@"repair starts in (\d+) (s|min) at the latest")]
    private static partial Regex Countdown();
}
