using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Tests.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class HeavyCallersTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<HeavyCallers> log = new();
    private readonly HeavyCallers callers;

    public HeavyCallersTests() => callers = new HeavyCallers(time, log);

    [Fact]
    public void Callers_AreRankedByCost_AndForgottenAfterTwoPeriods()
    {
        AddCost("ListWorkers", "10.0.0.1", milliseconds: 100);
        time.Advance(TimeSpan.FromSeconds(10));
        AddCost("ListCollections", "::ffff:10.0.0.2", milliseconds: 300);

        callers.Describe().Should().Equal(
            "10.0.0.2 calls ListCollections (75 % of the work)", "10.0.0.1 calls ListWorkers (25 % of the work)");
        time.Advance(TimeSpan.FromSeconds(20));
        callers.Describe().Should().BeEmpty();
    }

    [Fact]
    public void AHeavyCaller_IsStillNamedAmongVeryManyOthers()
    {
        AddCost("ListWorkers", "10.0.0.1", milliseconds: 500);
        for (var i = 0; i < 3 * HeavyCallers.MaxEntries; i++)
        {
            AddCost("Heartbeat", $"10.1.{i / 256}.{i % 256}", milliseconds: 1);
        }

        callers.Describe().Should().HaveCount(3);
        callers.Describe()[0].Should().StartWith("10.0.0.1 calls ListWorkers");
    }

    [Fact]
    public void CheapCalls_AreNamedWithTheirRate_ButNeverWithAMadeUpMethod()
    {
        var call = TestConnections.CreateCall("MadeUp");
        for (var i = 0; i < 5_000; i++)
        {
            callers.Count(call);
        }

        callers.Describe().Should().ContainSingle()
            .Which.Should().Match("10.0.0.1 calls an unknown method (100 % of the work, * times a second)");
    }

    [Fact]
    public void TheLog_RepeatsItselfOnceAMinute_ButNamesANewHeaviestCallerSoon()
    {
        RefuseCalls("10.0.0.1", milliseconds: 100, seconds: 61);
        log.Lines.Should().HaveCount(2).And.AllSatisfy(line => line.Message.Should().Be(
            "This node refuses calls. Its heaviest callers: 10.0.0.1 calls ListWorkers (100 % of the work)"));

        RefuseCalls("10.0.0.2", milliseconds: 1_000, seconds: 5);
        log.Lines.Should().HaveCount(3).And.Subject.Last().Message.Should().Contain("callers: 10.0.0.2 calls");
    }

    private void RefuseCalls(string address, int milliseconds, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            AddCost("ListWorkers", address, milliseconds);
            callers.LogIfDue("refuses calls");
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private void AddCost(string method, string address, int milliseconds) =>
        callers.AddCost(TestConnections.CreateCall(method, address), TimeSpan.FromMilliseconds(milliseconds));
}
