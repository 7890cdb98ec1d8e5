using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class AdmissionLimiterTests
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly FakeTimeProvider time = new();
    private readonly AdmissionLimiter limiter;

    public AdmissionLimiterTests() => limiter = new AdmissionLimiter("writes", time);

    [Fact]
    public void Calls_InABurstThatFinishesQuickly_AreNeverRefused()
    {
        StartCalls(10_000);
        for (var tick = 0; tick < 8; tick++)
        {
            FinishCalls(1_250);
        }

        limiter.IsShedding.Should().BeFalse();
        limiter.RefuseIfOverLimit(isBulk: true).Should().BeNull();
    }

    [Fact]
    public void Calls_AfterHalfASecondOfOverload_AreRefusedIfTheyWouldWaitTooLong()
    {
        SimulateOverload(callsPerTick: 500);

        limiter.IsShedding.Should().BeTrue();
        var refusal = limiter.RefuseIfOverLimit(isBulk: false);
        refusal.Should().NotBeNull();
        refusal!.Code.Should().Be("8", "8 is the gRPC status code RESOURCE_EXHAUSTED");
        Uri.UnescapeDataString(refusal.Message).Should().Be(
            "1000 writes are in progress and this node completes 10000 per second, so a new call would wait for more than 100 ms; try again later, or reduce the call rate");
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0.1, false)] // They wait for a distant leader.
    public void Calls_ThatFinishInSlowWaves_AreLimitedOnlyOnABusyNode(double processorShare, bool isLimited)
    {
        var start = time.GetTimestamp();
        var reads = new AdmissionLimiter("reads", time, () => time.GetElapsedTime(start) * processorShare);
        for (var wave = 0; wave < 3; wave++)
        {
            reads.IsShedding.Should().BeFalse();
            for (var i = 0; i < 2_000; i++)
            {
                reads.Enter();
            }

            time.Advance(TimeSpan.FromMilliseconds(300));
            for (var i = 1; i <= 2_000; i++)
            {
                reads.Exit(i == 2_000 ? time.GetTimestamp() : 0);
            }
        }

        reads.IsShedding.Should().Be(isLimited);
    }

    [Fact]
    public void BulkCalls_AreRefusedAtHalfOfTheLimit()
    {
        SimulateOverload(callsPerTick: 500);
        for (var i = 0; i < 4_400; i++)
        {
            limiter.Exit(timestamp: 0);
        }

        limiter.RefuseIfOverLimit(isBulk: true)
            .Should().NotBeNull("600 calls are in flight, and half of the limit is 500");
        limiter.RefuseIfOverLimit(isBulk: false).Should().BeNull();
    }

    [Fact]
    public void Calls_AfterHalfASecondWithoutRefusals_AreAdmittedAgain()
    {
        SimulateOverload(callsPerTick: 500);
        FinishCalls(5_000, newCalls: 0);
        for (var tick = 0; tick < 11; tick++)
        {
            StartCalls(20);
            FinishCalls(20, newCalls: 0);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    [Fact]
    public void Calls_AfterAStall_AreAdmittedAgain()
    {
        SimulateOverload(callsPerTick: 500);
        time.Advance(TimeSpan.FromSeconds(1));
        FinishCalls(1, newCalls: 0);

        limiter.IsShedding.Should().BeFalse("the measurements from before the stall are outdated");
    }

    [Fact]
    public void Calls_WhileAnElectionBlocksAllCalls_AreNotRefused()
    {
        for (var tick = 0; tick < 40; tick++)
        {
            StartCalls(200);
            time.Advance(TickInterval);
        }

        limiter.RefuseIfOverLimit(isBulk: false)
            .Should().BeNull("no call has finished, so the throughput is unknown");
    }

    [Fact]
    public void Calls_BelowTheMinimumLimit_AreAdmittedEvenIfSlow()
    {
        StartCalls(AdmissionLimiter.MinLimit - 1);
        for (var tick = 0; tick < 100; tick++)
        {
            FinishCalls(1);
        }

        limiter.IsShedding.Should().BeFalse();
    }

    // Keeps 5,000 calls in flight and finishes callsPerTick of them in each tick.
    private void SimulateOverload(int callsPerTick)
    {
        StartCalls(5_000);
        for (var tick = 0; tick < 12; tick++)
        {
            FinishCalls(callsPerTick, newCalls: callsPerTick);
        }
    }

    private void StartCalls(int count)
    {
        for (var i = 0; i < count; i++)
        {
            limiter.Enter();
        }
    }

    private void FinishCalls(int count, int newCalls = 0)
    {
        time.Advance(TickInterval);
        for (var i = 0; i < count; i++)
        {
            // Only the last call passes a timestamp, which makes the limiter evaluate its window.
            limiter.Exit(i == count - 1 ? time.GetTimestamp() : 0);
        }

        StartCalls(newCalls);
    }
}
