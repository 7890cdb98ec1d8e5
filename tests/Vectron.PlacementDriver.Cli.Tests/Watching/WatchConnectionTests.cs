using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Cluster;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Tests.Watching;

public sealed class WatchConnectionTests
{
    [Fact]
    public void FirstMessage_JustAfterTheWatchGaveUp_DoesNotHideTheFailure()
    {
        var clock = new ManualClock();
        var connection = new WatchConnection(TimeSpan.FromSeconds(10), clock, _ => { });
        clock.Seconds = 10;
        connection.ReportOutageOrGiveUp().Should().BeTrue();

        connection.RecordMessage();

        connection.Problem.Should().Be("no node has answered for 10 s");
    }

    [Fact]
    public void Outage_AfterTheStart_IsReportedOnceAndOutlasted()
    {
        var (clock, notes) = (new ManualClock(), new List<string>());
        var connection = new WatchConnection(TimeSpan.FromSeconds(10), clock, notes.Add);
        connection.RecordMessage();
        connection.RecordFailure(new PlacementDriverException("", StatusCode.Unavailable, "no leader is known"));

        foreach (var seconds in (long[])[9, 10, 11])
        {
            clock.Seconds = seconds;
            connection.ReportOutageOrGiveUp().Should().BeFalse();
        }

        connection.Problem.Should().NotBeNull();
        connection.RecordMessage();
        connection.Problem.Should().BeNull();
        notes.Should().Equal("no node has answered for 10 s: no leader is known; still trying", "a node answers again");
    }
}
