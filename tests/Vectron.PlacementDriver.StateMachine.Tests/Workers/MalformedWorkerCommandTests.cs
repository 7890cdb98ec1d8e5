using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>Commands about workers refuse missing lists and malformed addresses.</summary>
public sealed class MalformedWorkerCommandTests
{
    [Fact]
    public void SteadyBeats_WithAMissingOrShortList_AreInvalid()
    {
        var valid = new RecordSteadyBeats(UnixMs: 1, WorkerIds: [1], AgesMs: [0], Loads: []);

        valid.Validate().Should().BeNull();
        (valid with { WorkerIds = default }).Validate().Should().NotBeNull();
        (valid with { AgesMs = default }).Validate().Should().NotBeNull();
        (valid with { Loads = default }).Validate().Should().NotBeNull();
        (valid with { AgesMs = [] }).Validate().Should().NotBeNull();
    }

    [Fact]
    public void HungReplicas_WithAMissingList_AreInvalid()
    {
        new MarkHungReplicas(Workers: default).Validate().Should().Be("a list is missing");
        new MarkHungReplicas([new HungReplicas(1, Shards: default)]).Validate().Should().Be("a list is missing");
    }

    [Theory]
    [InlineData("a_b-c.d:1", true)]
    [InlineData("[::1%lo]:1", true)]
    [InlineData("[::1/8]:1", false)]
    [InlineData("a%b:1", false)]
    [InlineData("a:b:1", false)]
    public void Registration_AllowsIPv6SeparatorsOnlyInBrackets(string address, bool isValid)
    {
        var error = (TestCluster.Registration(1) with { GrpcAddress = address }).Validate();

        (error is null).Should().Be(isValid);
    }
}
