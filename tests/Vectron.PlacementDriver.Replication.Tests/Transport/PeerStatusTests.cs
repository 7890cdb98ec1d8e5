using Grpc.Core;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

public sealed class PeerStatusTests
{
    private static readonly PeerIdentity Peer = new(2, Guid.NewGuid(), PeerAddress.Parse("localhost:1"));
    private static readonly RpcException Silence = new(new Status(StatusCode.DeadlineExceeded, "late"));

    [Fact]
    public void Silence_AfterACancelledCall_IsLoggedOncePerOutage()
    {
        using var log = new RecordingLogger();
        var status = new PeerStatus(Peer, log);

        status.RecordFailure(new OperationCanceledException());
        status.RecordFailure(Silence);
        status.RecordFailure(Silence);
        status.RecordSuccess();
        status.RecordFailure(Silence);

        log.Lines.Select(line => line.Split(' ')[1]).Should().Equal("2002", "2001", "2002");
    }

    [Fact]
    public void ErrorOnThisNode_WhileThePeerIsSilent_IsLoggedOnceWithItsException()
    {
        using var log = new RecordingLogger();
        var status = new PeerStatus(Peer, log);
        status.RecordFailure(Silence);

        status.RecordFailure(new InvalidOperationException("a bug"));
        status.RecordFailure(new InvalidOperationException("a bug"));

        log.Lines.Skip(1).Should().ContainSingle().Which.Should().Match("Error 2023*InvalidOperationException: a bug");
    }
}
