using System.Net;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class LimitRefusalTrackerTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<LimitRefusalTracker> log = new();
    private readonly LimitRefusalTracker tracker;

    public LimitRefusalTrackerTests() => tracker = new LimitRefusalTracker(time, log);

    [Fact]
    public void SteadyRefusals_AreLoggedOnceAMinute_WithTheCallerAndTheFlag()
    {
        for (var second = 0; second < 150; second++)
        {
            RefuseGateway();
            time.Advance(TimeSpan.FromSeconds(1));
        }

        log.Lines.Select(line => line.Message).Should().HaveCount(3).And.AllSatisfy(message =>
            message.Should().StartWith("This node refuses gateway/edge at 10.0.0.7 because of -gateway-rate-limit"));
    }

    [Fact]
    public void Refusals_AreLastingAfterTenSeconds_AndForgottenAfterAMinute()
    {
        RefuseGatewayAfter(0, 5);
        time.Advance(TimeSpan.FromSeconds(5));
        tracker.Describe().Should().ContainSingle().Which.IsLasting.Should().BeFalse();

        RefuseGateway();
        tracker.Describe().Should().ContainSingle().Which.IsLasting.Should().BeTrue();

        time.Advance(TimeSpan.FromSeconds(61));
        tracker.Describe().Should().BeEmpty();
    }

    [Fact]
    public void TwoShortBursts_AreNotLasting_WhateverThePause()
    {
        for (var pause = 0.5; pause < 70; pause += 0.5)
        {
            RefuseGatewayAfter(120, 0.5, pause, 0.5);

            tracker.Describe().Should().ContainSingle().Which.IsLasting.Should().BeFalse($"the pause is {pause} s");
        }
    }

    [Fact]
    public void BurstsAfterLastingRefusals_NeitherShortenNorExtendTheirMinute()
    {
        RefuseGatewayAfter(0, 5, 5, 40);
        tracker.Describe().Should().ContainSingle().Which.IsLasting.Should().BeTrue();

        RefuseGatewayAfter(40);
        tracker.Describe().Should().ContainSingle().Which.IsLasting.Should().BeFalse();
    }

    [Fact]
    public void FloodFromManyAddresses_IsBounded_AndHidesNoOtherLimit()
    {
        for (var address = 1; address <= 1_000; address++)
        {
            tracker.Record(NodeLimit.Connections, caller: null, new IPAddress(address));
        }

        RefuseGateway();

        tracker.Describe().Should().HaveCount(LimitRefusalTracker.MaxPerLimit + 1);
        log.Lines.Should().HaveCount(LimitRefusalTracker.MaxPerLimit + 1);
    }

    private void RefuseGatewayAfter(params double[] pausesInSeconds)
    {
        foreach (var pause in pausesInSeconds)
        {
            time.Advance(TimeSpan.FromSeconds(pause));
            RefuseGateway();
        }
    }

    private void RefuseGateway() =>
        tracker.Record(NodeLimit.GatewayRate, new Identity(Role.Gateway, "edge"), IPAddress.Parse("::ffff:10.0.0.7"));
}
