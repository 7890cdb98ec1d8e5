using System.Net;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Security;

public sealed class ClientRefusalTrackerTests
{
    private static readonly Identity Worker = new(Role.Worker, "w1:9191");

    [Fact]
    public void Refusal_IsListedUntilAMinuteAfterItsLastRepetition()
    {
        var time = new FakeTimeProvider();
        var tracker = new ClientRefusalTracker(time);
        for (var repetition = 0; repetition < 2; repetition++)
        {
            tracker.RecordUnauthenticated(Worker, IPAddress.Loopback, "unknown issuer");
            time.Advance(TimeSpan.FromSeconds(50));
        }

        tracker.Describe().Should().ContainSingle().Which.WorkerRaftAddress.Should().Be("w1:9191");
        time.Advance(TimeSpan.FromSeconds(11));
        tracker.Describe().Should().BeEmpty();
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(9, true)]
    [InlineData(10, false)]
    [InlineData(60, false)]
    [InlineData(61, true)]
    public void Stranger_IsStray_UnlessItKeepsCalling(int secondsBetweenCalls, bool isStray)
    {
        var time = new FakeTimeProvider();
        var tracker = new ClientRefusalTracker(time);

        tracker.RecordUnauthenticated(Worker, IPAddress.Loopback, "unknown issuer");
        time.Advance(TimeSpan.FromSeconds(secondsBetweenCalls));
        tracker.RecordUnauthenticated(Worker, IPAddress.Loopback, "unknown issuer");
        time.Advance(TimeSpan.FromSeconds(30));

        tracker.Describe().Should().ContainSingle().Which.IsStray.Should().Be(isStray);
    }

    [Fact]
    public void AuthenticatedCaller_IsNeverStray()
    {
        var tracker = new ClientRefusalTracker(new FakeTimeProvider());

        tracker.RecordDenied(Worker, IPAddress.Loopback, "wrong worker");

        tracker.Describe().Should().ContainSingle().Which.IsStray.Should().BeFalse();
    }

    [Fact]
    public void ManyStrangers_TakeLimitedSpace_AndHideNoAuthenticatedCaller()
    {
        var tracker = new ClientRefusalTracker(new FakeTimeProvider());
        for (var index = 0; index < 1_000; index++)
        {
            tracker.RecordUnauthenticated(claimed: null, IPAddress.Loopback, $"{index}{new string('x', 1_000)}");
        }

        tracker.RecordDenied(Worker, IPAddress.Loopback, "wrong worker");

        var refusals = tracker.Describe();
        refusals.Should().HaveCount(ClientRefusalTracker.MaxPerList + 1)
            .And.OnlyContain(each => each.Reason.Length < 500);
        refusals[0].Client.Should().Be("worker/w1:9191 at 127.0.0.1");
    }
}
