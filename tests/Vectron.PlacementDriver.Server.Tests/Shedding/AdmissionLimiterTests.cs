using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class AdmissionLimiterTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);

    private readonly FakeTimeProvider time = new();
    private readonly AdmissionLimiter limiter;

    public AdmissionLimiterTests() => limiter = new AdmissionLimiter("writes", time);

    [Fact]
    public void Calls_InABurstThatIsProcessedInTime_AreNeverRefused()
    {
        Arrive(10_000);
        for (var tick = 0; tick < 8; tick++)
        {
            Finish(1_250);
        }

        limiter.IsShedding.Should().BeFalse();
        limiter.FindRefusal(isBulk: true).Should().BeNull();
    }

    [Fact]
    public void Calls_AfterHalfASecondOfOverload_AreRefusedBeyondWhatCanFinishInTime()
    {
        Overload(perTick: 500);

        limiter.IsShedding.Should().BeTrue();
        var refusal = limiter.FindRefusal(isBulk: false);
        refusal.Should().NotBeNull();
        refusal!.Code.Should().Be("8");
        Uri.UnescapeDataString(refusal.Message).Should().Be(
            "1000 writes are in progress and this node completes 10000 per second, so another one would wait for more than 100 ms; try again later, or less often");
    }

    [Fact]
    public void BulkCalls_AreRefusedAtHalfOfTheLimit()
    {
        Overload(perTick: 500);
        for (var i = 0; i < 4_400; i++)
        {
            limiter.Leave(now: 0);
        }

        limiter.FindRefusal(isBulk: true).Should().NotBeNull("600 calls are in flight, and half of the limit is 500");
        limiter.FindRefusal(isBulk: false).Should().BeNull();
    }

    [Fact]
    public void Calls_AfterHalfASecondWithoutRefusals_AreAdmittedAgain()
    {
        Overload(perTick: 500);
        Finish(5_000, arriving: 0);
        for (var tick = 0; tick < 11; tick++)
        {
            Arrive(20);
            Finish(20, arriving: 0);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    [Fact]
    public void Calls_AfterAStall_AreAdmittedAgain()
    {
        Overload(perTick: 500);
        time.Advance(TimeSpan.FromSeconds(1));
        Finish(1, arriving: 0);

        limiter.IsShedding.Should().BeFalse("the measurements from before the stall are outdated");
    }

    [Fact]
    public void Calls_DuringAnElection_AreNotRefused()
    {
        for (var tick = 0; tick < 40; tick++)
        {
            Arrive(200);
            time.Advance(Tick);
        }

        limiter.FindRefusal(isBulk: false).Should().BeNull("no call has finished, so the throughput is unknown");
    }

    [Fact]
    public void Calls_BelowTheMinimumLimit_AreAdmittedHoweverSlowlyTheyFinish()
    {
        Arrive(AdmissionLimiter.MinLimit - 1);
        for (var tick = 0; tick < 100; tick++)
        {
            Finish(1);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    // Keeps 5,000 calls in flight and finishes perTick of them in each tick.
    private void Overload(int perTick)
    {
        Arrive(5_000);
        for (var tick = 0; tick < 12; tick++)
        {
            Finish(perTick, arriving: perTick);
        }
    }

    private void Arrive(int count)
    {
        for (var i = 0; i < count; i++)
        {
            limiter.Enter();
        }
    }

    private void Finish(int count, int arriving = 0)
    {
        time.Advance(Tick);
        for (var i = 0; i < count; i++)
        {
            // Only the last call passes a timestamp, which makes the limiter evaluate its window.
            limiter.Leave(i == count - 1 ? time.GetTimestamp() : 0);
        }

        Arrive(arriving);
    }
}
