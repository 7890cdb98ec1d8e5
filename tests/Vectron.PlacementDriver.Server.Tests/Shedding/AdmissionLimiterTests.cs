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
        StartCalls(10_000);
        for (var tick = 0; tick < 8; tick++)
        {
            FinishCalls(1_250);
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
            "1000 writes are in progress and this node completes 10000 per second, so a new call would wait for more than 100 ms; try again later, or less often");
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
        FinishCalls(5_000, arriving: 0);
        for (var tick = 0; tick < 11; tick++)
        {
            StartCalls(20);
            FinishCalls(20, arriving: 0);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    [Fact]
    public void Calls_AfterAStall_AreAdmittedAgain()
    {
        Overload(perTick: 500);
        time.Advance(TimeSpan.FromSeconds(1));
        FinishCalls(1, arriving: 0);

        limiter.IsShedding.Should().BeFalse("the measurements from before the stall are outdated");
    }

    [Fact]
    public void Calls_DuringAnElection_AreNotRefused()
    {
        for (var tick = 0; tick < 40; tick++)
        {
            StartCalls(200);
            time.Advance(Tick);
        }

        limiter.FindRefusal(isBulk: false).Should().BeNull("no call has finished, so the throughput is unknown");
    }

    [Fact]
    public void Calls_BelowTheMinimumLimit_AreAdmittedHoweverSlowlyTheyFinish()
    {
        StartCalls(AdmissionLimiter.MinLimit - 1);
        for (var tick = 0; tick < 100; tick++)
        {
            FinishCalls(1);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    // Keeps 5,000 calls in flight and finishes perTick of them in each tick.
    private void Overload(int perTick)
    {
        StartCalls(5_000);
        for (var tick = 0; tick < 12; tick++)
        {
            FinishCalls(perTick, arriving: perTick);
        }
    }

    private void StartCalls(int count)
    {
        for (var i = 0; i < count; i++)
        {
            limiter.Enter();
        }
    }

    private void FinishCalls(int count, int arriving = 0)
    {
        time.Advance(Tick);
        for (var i = 0; i < count; i++)
        {
            // Only the last call passes a timestamp, which makes the limiter evaluate its window.
            limiter.Leave(i == count - 1 ? time.GetTimestamp() : 0);
        }

        StartCalls(arriving);
    }
}
