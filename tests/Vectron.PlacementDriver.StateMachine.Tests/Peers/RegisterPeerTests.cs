using Vectron.PlacementDriver.StateMachine.Peers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Peers;

public sealed class RegisterPeerTests
{
    private static readonly RegisterPeer ValidPeer = new(2, "node-2:6001", "node-2:7001", "i", "0.1.0");

    [Fact]
    public void Apply_NodeWithAChangedAddress_StoresTheNewAddress()
    {
        var cluster = new TestCluster();
        cluster.Apply(ValidPeer);

        cluster.Apply(ValidPeer with { GrpcAddress = "moved:6001" }).Should().Be(CommandOutcome.Accepted(2));

        cluster.Current.Peers[2].Should().Be(new Peer(2, "moved:6001", "node-2:7001", "i", "0.1.0"));
    }

    [Fact]
    public void Apply_SameRegistrationAgain_ChangesNothing()
    {
        var cluster = new TestCluster();
        cluster.Apply(ValidPeer);

        cluster.Apply(ValidPeer).IsAccepted.Should().BeTrue();

        cluster.Current.Revision.Should().Be(1);
    }

    [Fact]
    public void Apply_InvalidValue_IsRefused()
    {
        RegisterPeer[] invalidCommands =
        [
            ValidPeer with { NodeId = 0 },
            ValidPeer with { GrpcAddress = "" },
            ValidPeer with { RaftAddress = "x" },
            ValidPeer with { Incarnation = "\0" },
            ValidPeer with { Version = new string('1', 256) },
        ];

        invalidCommands.Select(command => new TestCluster().Apply(command).Reason).Should().AllBeEquivalentTo(RejectionReason.InvalidArgument);
    }
}
